package io.incumbent.election.restart;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The content of a {@link RestartFile}.
 *
 * @param instances the IDs of the processes that used the file and may still hold a lease or term, oldest first
 * @param reportedUntil the end of the latest validity period that was reported to an application, on the boot-time
 *     clock
 */
record RestartRecord(List<String> instances, long reportedUntil) {

    /** The size of one page. The kernel writes a page completely or not at all, even if the process is killed. */
    static final int SIZE_BYTES = 4096;

    /**
     * The maximum number of instance IDs to keep. The oldest IDs are dropped first, and their lease and term are left
     * to expire.
     */
    private static final int MAX_INSTANCES = 8;

    /** Returns a copy that includes the instance that has just locked the file. */
    RestartRecord withInstance(String instance) {
        var all = Stream.concat(instances.stream(), Stream.of(instance)).toList();
        return new RestartRecord(all.subList(Math.max(0, all.size() - MAX_INSTANCES), all.size()), reportedUntil);
    }

    RestartRecord withoutInstances(List<String> released) {
        return new RestartRecord(
                instances.stream()
                        .filter(instance -> !released.contains(instance))
                        .toList(),
                reportedUntil);
    }

    RestartRecord withReportedUntil(long until) {
        return new RestartRecord(instances, until);
    }

    byte[] encode(String fileId) {
        var content = fileId + "\n" + reportedUntil + "\n" + String.join(" ", instances) + "\n";
        return Arrays.copyOf((content + checksum(content) + "\n").getBytes(US_ASCII), SIZE_BYTES);
    }

    /**
     * Parses the output of {@link #encode}. Returns empty if it is incomplete or was written for a different file ID.
     */
    static Optional<RestartRecord> decode(byte[] file, String fileId) {
        var lines = new String(file, US_ASCII).split("\n", -1);
        if (lines.length != 5) { // Four lines and the padding
            return Optional.empty();
        }
        var storedFileId = lines[0];
        var reportedUntilText = lines[1];
        var instancesText = lines[2];
        var storedChecksum = lines[3];
        var content = storedFileId + "\n" + reportedUntilText + "\n" + instancesText + "\n";
        if (!storedFileId.equals(fileId) || !storedChecksum.equals(checksum(content))) {
            return Optional.empty();
        }
        return Optional.of(new RestartRecord(List.of(instancesText.split(" ", -1)), Long.parseLong(reportedUntilText)));
    }

    private static String checksum(String content) {
        var crc = new CRC32C();
        crc.update(content.getBytes(US_ASCII));
        return Long.toHexString(crc.getValue());
    }
}
