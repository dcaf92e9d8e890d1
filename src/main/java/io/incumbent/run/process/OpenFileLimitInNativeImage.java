package io.incumbent.run.process;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import com.oracle.svm.core.posix.headers.Resource;
import org.graalvm.nativeimage.Platform;
import org.graalvm.nativeimage.Platforms;
import org.graalvm.nativeimage.c.function.CFunction;

/**
 * Prevents the native runtime from raising the soft limit on open files before {@code main} starts, as
 * {@code -XX:-MaxFDLimit} does on the JVM. GraalVM has no option for this. {@link InheritedState#capture} records the
 * original limit and then raises it.
 */
@Platforms(Platform.LINUX.class)
@TargetClass(Resource.class)
final class OpenFileLimitInNativeImage {
    private OpenFileLimitInNativeImage() {}

    /**
     * The substitute for a C function must be a C function too. {@code getrlimit} has the same signature and changes
     * nothing.
     */
    @Substitute
    @CFunction("getrlimit")
    static native int setrlimit(int resource, Resource.rlimit limits);
}
