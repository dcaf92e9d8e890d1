package io.incumbent;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test that is too slow for {@code make test}, typically because it starts several processes or waits for a
 * real lease to expire. It runs in {@code make test SUITE=extended} and in CI.
 */
@Tag("extended")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Extended {}
