package io.incumbent.proxy;

import io.incumbent.platform.os.CgroupMemory;
import io.incumbent.platform.os.OpenFileLimit;
import java.util.OptionalLong;

/**
 * Keeps the proxy's load from exhausting the memory or the file descriptors that the election needs.
 *
 * @param requests the number of requests, waiting or in progress, including WebSockets and event streams
 * @param memoryBytes the memory for headers, and for the parts of bodies that have been read but not sent
 * @param containerBytes the memory limit toward which the socket buffers count, if there is one
 */
record Limits(int requests, long memoryBytes, OptionalLong containerBytes) {

    private static final int HEAP_BYTES_PER_REQUEST = 64 * 1024;
    private static final int MAX_REQUESTS = 16_384;

    /** A request takes two descriptors. The other two allow for idle connections and the rest of the instance. */
    private static final int FILES_PER_REQUEST = 4;

    static Limits ofThisProcess() {
        long heap = Runtime.getRuntime().maxMemory();
        long files = "Linux".equals(System.getProperty("os.name"))
                ? OpenFileLimit.current().soft()
                : Long.MAX_VALUE;
        return new Limits(
                Math.clamp(Math.min(heap / HEAP_BYTES_PER_REQUEST, files / FILES_PER_REQUEST), 1, MAX_REQUESTS),
                heap / 4,
                CgroupMemory.limit());
    }

    /** The proxy accepts more connections than requests, so that it can tell the additional clients to retry. */
    int connections() {
        return requests + Math.ceilDiv(requests, 4);
    }

    /**
     * Returns the limits for {@code incumbent run}. The program uses most of the container's memory, so the proxy
     * counts only the share that the Helm chart adds for Incumbent, which is 3.5 times the heap.
     */
    Limits besideProgram(long heapBytes) {
        if (containerBytes.isEmpty()) {
            return this;
        }
        long ownShare = Math.min(containerBytes.getAsLong(), heapBytes / 2 * 7);
        return new Limits(requests, memoryBytes, OptionalLong.of(ownShare));
    }
}
