package io.incumbent.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the resident set size (RSS) of a process on Linux. */
final class ResidentMemory {

    private ResidentMemory() {}

    static double megabytes(Process process) throws IOException {
        return read(process, "VmRSS:");
    }

    static double peakMegabytes(Process process) throws IOException {
        return read(process, "VmHWM:");
    }

    private static double read(Process process, String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(line -> line.startsWith(field))
                .mapToDouble(line -> Integer.parseInt(line.replaceAll("[^0-9]", "")) / 1024.0)
                .findFirst()
                .orElse(Double.NaN);
    }
}
