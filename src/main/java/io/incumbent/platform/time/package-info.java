/**
 * Provides monotonic time, deadlines and backoff. Start with {@code Ticker}, which reads the clock, and
 * {@code Deadline}, which compares readings. The wall clock is used only to detect jumps, in
 * {@code WallClockJumpDetector}.
 */
package io.incumbent.platform.time;
