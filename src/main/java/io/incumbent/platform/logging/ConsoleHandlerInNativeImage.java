package io.incumbent.platform.logging;

import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.InjectAccessors;
import com.oracle.svm.core.annotate.TargetClass;
import java.io.OutputStream;
import org.jboss.logmanager.handlers.ConsoleHandler;
import org.jspecify.annotations.Nullable;

/**
 * Makes the console handler use the streams that {@link ConsoleOutput} installs at startup. The handler would otherwise
 * keep the standard streams that it stored when its class was initialized, during the build of the native image.
 */
@TargetClass(ConsoleHandler.class)
@SuppressWarnings("unused") // ConsoleHandler reads the fields, and the native image calls the accessors instead.
final class ConsoleHandlerInNativeImage {

    @Alias
    @InjectAccessors(StandardOutput.class)
    private static @Nullable OutputStream out;

    @Alias
    @InjectAccessors(StandardError.class)
    private static @Nullable OutputStream err;

    private ConsoleHandlerInNativeImage() {}

    static final class StandardOutput {

        private StandardOutput() {}

        static OutputStream get() {
            return System.out;
        }
    }

    static final class StandardError {

        private StandardError() {}

        static OutputStream get() {
            return System.err;
        }
    }
}
