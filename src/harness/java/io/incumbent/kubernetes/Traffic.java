package io.incumbent.kubernetes;

import io.incumbent.kubernetes.ApplicationClient.Request;
import io.incumbent.kubernetes.ApplicationClient.Responder;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** The requests of an {@link ApplicationClient} during one event, in the order in which they were sent. */
record Traffic(List<Request> requests) {

    List<Request> failures() {
        return requests.stream().filter(Request::failed).toList();
    }

    List<Responder> responders() {
        return requests.stream()
                .filter(request -> !request.failed())
                .map(Request::responder)
                .distinct()
                .toList();
    }

    Traffic onReusedConnections() {
        return new Traffic(requests.stream().filter(Request::reused).toList());
    }

    /** Returns the longest time without a successful response. */
    Duration longestGap() {
        var ends = requests.stream()
                .filter(request -> !request.failed())
                .mapToLong(Request::endedMillis)
                .sorted()
                .toArray();
        return Duration.ofMillis(IntStream.range(1, ends.length)
                .mapToLong(i -> ends[i] - ends[i - 1])
                .max()
                .orElse(0));
    }

    String summary() {
        var failures = failures();
        var period = failures.isEmpty()
                ? ""
                : " within %d ms"
                        .formatted(failures.getLast().sentMillis()
                                - failures.getFirst().sentMillis());
        long slowest = requests.stream()
                .mapToLong(request -> request.endedMillis() - request.sentMillis())
                .max()
                .orElse(0);
        return "%d of %d requests failed%s, and the slowest took %d ms"
                .formatted(failures.size(), requests.size(), period, slowest);
    }
}
