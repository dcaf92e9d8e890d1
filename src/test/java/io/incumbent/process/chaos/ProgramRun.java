package io.incumbent.process.chaos;

import io.incumbent.process.sessions.WorkAudit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** One run of the program of {@link RunChaos}. The start and end times are in seconds of system uptime. */
record ProgramRun(long term, int slot, double from, double to) {

    static Optional<ProgramRun> of(Path file) {
        try {
            var lines = Files.readAllLines(file);
            return lines.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new ProgramRun(
                            termOf(file),
                            Integer.parseInt(nameParts(file)[1]),
                            Double.parseDouble(lines.getFirst()),
                            Double.parseDouble(lines.getLast())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The uptime has a resolution of 10 ms, so a run may begin at the same reading at which its predecessor ended. */
    WorkAudit.Span span() {
        return new WorkAudit.Span("slot " + slot, term, Math.round(from * 1e6) + 1, Math.round(to * 1e6));
    }

    static long termOf(Path file) {
        return Long.parseLong(nameParts(file)[0]);
    }

    private static String[] nameParts(Path file) {
        return file.getFileName().toString().split("\\.", -1);
    }

    /** Returns the current time on the program's clock. */
    static double now() throws IOException {
        return Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", -1)[0]);
    }
}
