package io.incumbent;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Marks a process test that depends on a JVM feature. {@code make test SUITE=native} skips it. */
@Tag("jvm-only")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface JvmOnly {

    /** The reason why the test cannot run against the native binary. */
    String value();
}
