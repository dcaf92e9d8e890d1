package io.incumbent.platform.time;

import com.oracle.svm.core.Uninterruptible;
import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import org.graalvm.nativeimage.StackValue;
import org.graalvm.nativeimage.c.function.CFunction;
import org.graalvm.nativeimage.c.type.CLongPointer;

/**
 * Calls {@code clock_gettime} directly in a native image, where a method handle to a foreign function would be
 * interpreted on every call.
 */
@TargetClass(BootTimeTicker.class)
final class BootTimeInNativeImage {

    @Alias
    private int clock;

    @Substitute
    private long read() {
        return Call.read(clock);
    }

    /** These methods are uninterruptible, because a virtual thread cannot otherwise use stack memory. */
    static final class Call {

        private static final String REASON = "uses stack-allocated memory";

        private Call() {}

        @Uninterruptible(reason = REASON)
        static long read(int clock) {
            CLongPointer time = StackValue.get(2, CLongPointer.class);
            return toNanos(clockGettime(clock, time), time);
        }

        @Uninterruptible(reason = REASON)
        static long toNanos(int status, CLongPointer time) {
            return status == 0 ? time.read(0) * 1_000_000_000L + time.read(1) : -1;
        }

        @CFunction(value = "clock_gettime", transition = CFunction.Transition.NO_TRANSITION)
        private static native int clockGettime(int clock, CLongPointer time);
    }
}
