package io.incumbent.stores;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test that starts the application as a real process. {@code make check} skips it, and
 * {@code make test SUITE=native} runs it against the native binary.
 */
@Tag(NeedsServers.TAG)
@Tag("processes")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface NeedsProcesses {}
