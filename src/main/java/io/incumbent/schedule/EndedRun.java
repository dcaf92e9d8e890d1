package io.incumbent.schedule;

import io.incumbent.platform.logging.Coded;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The result of a run, which has yet to be recorded.
 *
 * @param detail the cause of the result, or an empty string
 * @param output the end of the output, which is empty if the output is not stored
 * @param outputBytes the length of the whole output, if it is stored
 * @param endedAt when the run ended, on this process's monotonic clock
 */
@SuppressWarnings("ArrayRecordComponent") // The record is never compared.
public record EndedRun(
        StartedRun run,
        Result result,
        String detail,
        OptionalInt exitCode,
        byte[] output,
        OptionalLong outputBytes,
        long endedAt) {

    public enum Result implements Coded {
        SUCCEEDED,
        FAILED,
        TIMED_OUT,
        INTERRUPTED,
        /** The run has not started and never will in this attempt, so a leader may start it. */
        PENDING
    }

    public static EndedRun withoutProcess(StartedRun run, Result result, String detail, long now) {
        return new EndedRun(run, result, detail, OptionalInt.empty(), new byte[0], OptionalLong.empty(), now);
    }
}
