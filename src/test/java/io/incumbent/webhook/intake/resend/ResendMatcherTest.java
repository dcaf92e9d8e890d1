package io.incumbent.webhook.intake.resend;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.intake.resend.ResendMatcher.Request;
import io.incumbent.webhook.intake.source.RetryBehavior.Resends;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResendMatcherTest {
    private static final Comparator<Request> BY_ARRIVAL = Comparator.comparingLong(Request::arrivalMillis);

    private final ResendMatcher matcher = new ResendMatcher(new Resends(3, Duration.ofSeconds(5)));

    /** Each number is a time of arrival in seconds. An exclamation mark stands for a confirmed success response. */
    @ParameterizedTest
    @CsvSource({
        "0 5 10 15, aaaa",
        "0 8 16 24, aaaa",
        "0 10 20 30, aaaa",
        "0 5 10 15 20, aaaab",
        "0 5! 10, aab",
        "0! 5! 10!, abc",
        "0 3, ab",
        "0 15!, aa",
        "0 27, ab",
        "0 5! 6!, aab",
        "0 0 5 5 10 10 15 15, abababab",
        "0 4 5 9 10 14 15 19, abababab",
        "0 5 10 15 20! 22!, aaaabc"
    })
    void separatesEventsFromResends(String arrivals, String events) {
        var requests = Stream.of(arrivals.split(" ", -1))
                .map(text -> new Request(1000 * Long.parseLong(text.replace("!", "")), text.endsWith("!")))
                .toList();

        assertThat(matcher.match(requests))
                .isEqualTo(events.chars().mapToObj(letter -> letter - 'a').toList());
    }

    /** Two instances buffer the requests, and the second one stores its buffer after the last resend. */
    @ParameterizedTest
    @CsvSource({"1, 1, 3000, 200", "2, 3000, 2500, 200", "3, 3000, 2500, 50", "3, 30000, 300, 200"})
    void storesOneSignalPerAlertWhateverTheOrderOfStorage(
            int alerts, int spreadMillis, int maxResponseMillis, int runs) {

        for (int seed = 0; seed < runs; seed++) {
            var random = new SplittableRandom(seed);
            long recovery = random.nextLong(spreadMillis + 25_000L);
            var early = new ArrayList<Request>();
            var late = new ArrayList<Request>();
            for (int alert = 0; alert < alerts; alert++) {
                long time = random.nextLong(spreadMillis);
                boolean confirmed = false;
                for (int attempt = 0; attempt < 4 && !confirmed; attempt++) {
                    confirmed = time > recovery;
                    (confirmed || random.nextBoolean() ? early : late).add(new Request(time, confirmed));
                    time += 5000 + random.nextLong(maxResponseMillis);
                }
            }
            var order = Stream.concat(
                    early.stream().sorted(BY_ARRIVAL), late.stream().sorted(BY_ARRIVAL));

            assertThat(countSignals(order.toList())).as("seed %d", seed).isEqualTo(alerts);
        }
    }

    /** A request is not confirmed yet while it is being stored. */
    private static List<Request> unconfirm(List<Request> stored, Request current) {
        var requests = new ArrayList<>(stored);
        requests.set(stored.lastIndexOf(current), new Request(current.arrivalMillis(), false));
        return requests;
    }

    private int countSignals(List<Request> inOrderOfStorage) {
        var stored = new ArrayList<Request>();
        int signals = 0;
        for (var request : inOrderOfStorage) {
            stored.add(request);
            stored.sort(BY_ARRIVAL);
            signals += Set.copyOf(matcher.match(unconfirm(stored, request))).size() > signals ? 1 : 0;
        }
        return signals;
    }
}
