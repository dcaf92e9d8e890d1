package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;

import io.incumbent.kubernetes.caller.SignalCaller;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;

/**
 * A pod that sends requests to a Helm release from inside the cluster. It runs {@code SignalCaller} from a JAR in a
 * ConfigMap, using the JDK in Incumbent's JVM image.
 */
public final class CallerPod implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String NAME = "caller";

    /** Without a CPU request, the caller can stall for longer than its timeouts beside a busy pod. */
    private static final String MANIFEST = """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: caller}
            binaryData: {caller.jar: %s}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: caller}
            spec: {selector: {app: caller}, ports: [{port: 8080}]}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: caller, labels: {app: caller}}
            spec:
              restartPolicy: Never
              automountServiceAccountToken: false
              enableServiceLinks: false
              terminationGracePeriodSeconds: 0
              nodeSelector: %s
              containers:
              - name: caller
                image: %s
                imagePullPolicy: IfNotPresent
                command: [java, -Xmx64m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -Dtimeout=%s,
                  -cp, /caller/caller.jar, %s, "http://%s", %s-instances, "9000", "%s"]
                resources: {requests: {cpu: 100m}}
                volumeMounts: [{name: caller, mountPath: /caller}]
                securityContext:
                  runAsNonRoot: true
                  runAsUser: 1001
                  allowPrivilegeEscalation: false
                  readOnlyRootFilesystem: true
                  capabilities: {drop: [ALL]}
                  seccompProfile: {type: RuntimeDefault}
              volumes: [{name: caller, configMap: {name: caller}}]
            """;

    private final Namespace namespace;

    private CallerPod(Namespace namespace) {
        this.namespace = namespace;
    }

    /** Starts a pod that sends to the given Service, and waits until one of its signals is accepted. */
    public static CallerPod start(
            Namespace namespace,
            Release release,
            String service,
            TestImages images,
            String node,
            Duration responseTimeout) {
        namespace.apply(MANIFEST.formatted(
                Base64.getEncoder().encodeToString(buildCallerJar()),
                node.isEmpty() ? "{}" : "{kubernetes.io/hostname: " + node + "}",
                images.jvm(),
                responseTimeout.toMillis(),
                SignalCaller.class.getName(),
                service,
                release.name(),
                Integer.getInteger("incumbent.kube.rate", 20)));
        var caller = new CallerPod(namespace);
        await("a signal is accepted")
                .atMost(TIMEOUT)
                .pollInSameThread()
                .until(() -> caller.log().acceptedCount() > 0);
        return caller;
    }

    public CallLog log() {
        return CallLog.of(output());
    }

    /** Retries until kubectl succeeds, because a failed command would look like a pod that has sent nothing. */
    private String output() {
        return await("the caller's log is readable")
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .atMost(TIMEOUT)
                .until(() -> namespace.tryRun("kubectl", "logs", NAME), CommandOutput::succeeded)
                .out();
    }

    /**
     * Returns the idempotency keys of the deliveries to {@code http://caller:8080}, grouped by the key that each signal
     * was originally sent with.
     */
    Map<String, Set<String>> deliveryKeysBySignal() {
        return output().lines()
                .map(line -> line.split(" "))
                .filter(fields -> fields.length == 3 && fields[0].equals("delivered"))
                .collect(Collectors.groupingBy(
                        fields -> fields[1], Collectors.mapping(fields -> fields[2], Collectors.toSet())));
    }

    /** Returns the key and the error of each signal that got no response. */
    List<String> unansweredSignals() {
        return output().lines().filter(line -> line.startsWith("unanswered ")).toList();
    }

    private static byte[] buildCallerJar() {
        var classes = Path.of("target/test-classes");
        var packagePath = SignalCaller.class.getPackageName().replace('.', '/');
        var bytes = new ByteArrayOutputStream();
        try (var files = Files.list(classes.resolve(packagePath));
                var jar = new JarOutputStream(bytes)) {
            for (var file : files.toList()) {
                jar.putNextEntry(new JarEntry(packagePath + "/" + file.getFileName()));
                Files.copy(file, jar);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    @Override
    public void close() {
        namespace.tryRun("kubectl", "delete", "pod,configmap", NAME, "--wait=true", "--grace-period=0");
    }
}
