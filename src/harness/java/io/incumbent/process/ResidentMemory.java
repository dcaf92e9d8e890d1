package io.incumbent.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the resident set size (RSS) of a process on Linux. */
public final class ResidentMemory {

    private ResidentMemory() {}

    public static double megabytes(long pid) throws IOException {
        return read(pid, "VmRSS:");
    }

    public static double peakMegabytes(long pid) throws IOException {
        return read(pid, "VmHWM:");
    }

    /** Returns the part in mapped files, which the kernel can reclaim when a container reaches its limit. */
    public static double fileMegabytes(long pid) throws IOException {
        return read(pid, "RssFile:");
    }

    private static double read(long pid, String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                .filter(line -> line.startsWith(field))
                .mapToDouble(line -> Integer.parseInt(line.replaceAll("[^0-9]", "")) / 1024.0)
                .findFirst()
                .orElse(Double.NaN);
    }
}
