package io.incumbent.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.OptionalLong;

/**
 * A timer on the {@link Kernel#now} clock, which keeps running while the machine is suspended. When it expires, the
 * kernel also sends SIGCONT, which resumes this process if it has received SIGSTOP. The timer lasts as long as the
 * process.
 */
public final class Alarm {

    private static final int TIMER_ABSTIME = 1;

    /** SIGCONT repeats until the alarm is set again, in case the process is stopped again before it can react. */
    private static final long RESUME_INTERVAL_NANOS = 100_000_000;

    // The layout of struct sigevent on 64-bit Linux.
    private static final int SIGEVENT_INTS = 16;
    private static final int SIGNAL_NUMBER_INDEX = 2;

    private final int descriptor;
    private final OptionalLong resumeTimer;

    /** Creates an alarm that is not set. */
    public Alarm() {
        descriptor = Libc.TIMERFD_CREATE.require("create a timer", Kernel.CLOCK_BOOTTIME, Descriptors.O_CLOEXEC);
        resumeTimer = createResumeTimer();
    }

    private static OptionalLong createResumeTimer() {
        try (var arena = Arena.ofConfined()) {
            var event = arena.allocate(ValueLayout.JAVA_INT, SIGEVENT_INTS);
            event.setAtIndex(ValueLayout.JAVA_INT, SIGNAL_NUMBER_INDEX, Kernel.SIGCONT);
            var timer = arena.allocate(ValueLayout.JAVA_LONG);
            boolean created = Libc.TIMER_CREATE.exists()
                    && Libc.TIMER_CREATE.call(Kernel.CLOCK_BOOTTIME, event.address(), timer.address()) == 0;
            return created ? OptionalLong.of(timer.get(ValueLayout.JAVA_LONG, 0)) : OptionalLong.empty();
        }
    }

    /** Returns whether the alarm sends SIGCONT. That requires {@code timer_create}, which libc has since glibc 2.34. */
    public boolean resumesProcess() {
        return resumeTimer.isPresent();
    }

    /** Sets the alarm to a value of {@link Kernel#now}, replacing the previous one. A time in the past is due now. */
    public void set(long time) {
        try (var arena = Arena.ofConfined()) {
            Libc.TIMERFD_SETTIME.require("set a timer", descriptor, TIMER_ABSTIME, timerSpec(arena, 0, time));
            if (resumeTimer.isPresent()) {
                long spec = timerSpec(arena, RESUME_INTERVAL_NANOS, time);
                Libc.TIMER_SETTIME.require("set a timer", resumeTimer.getAsLong(), TIMER_ABSTIME, spec);
            }
        }
    }

    /** Allocates a {@code struct itimerspec}, and returns its address. */
    private static long timerSpec(Arena arena, long intervalNanos, long time) {
        long seconds = time / Kernel.NANOS_PER_SECOND;
        return arena.allocateFrom(ValueLayout.JAVA_LONG, 0, intervalNanos, seconds, time % Kernel.NANOS_PER_SECOND)
                .address();
    }

    /** Blocks until the alarm is due. It can return early if a signal handler interrupts it. */
    public void await() {
        try (var arena = Arena.ofConfined()) {
            var expirations = arena.allocate(ValueLayout.JAVA_LONG);
            var _ = Libc.READ.call(descriptor, expirations.address(), Long.BYTES);
        }
    }
}
