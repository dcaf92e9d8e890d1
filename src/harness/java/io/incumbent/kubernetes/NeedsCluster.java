package io.incumbent.kubernetes;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Marks a test that needs the Kubernetes cluster in {@code KUBECONFIG}. Only {@code make test SUITE=kube} runs it. */
@Tag(NeedsCluster.TAG)
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface NeedsCluster {

    String TAG = "kube";
}
