package io.incumbent.webhook.intake.resend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.incumbent.webhook.intake.resend.ResendMatcher.Request;
import io.incumbent.webhook.intake.source.Resends;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ResendMatcherTest {
    private static final Comparator<Request> BY_ARRIVAL = Comparator.comparingLong(Request::arrivalMillis);

    // The matcher numbers events in the order of their first requests.
    private static final int EVENT_A = 0;
    private static final int EVENT_B = 1;
    private static final int EVENT_C = 2;

    private final ResendMatcher matcher = new ResendMatcher(new Resends.Scheduled(3, Duration.ofSeconds(5)));

    /** A request, and the event that the matcher must assign it to. */
    record Arrival(Request request, int event) {}

    /** Each request has its expected event and its time of arrival in seconds. */
    static Stream<Arguments> arrivals() {
        return Stream.of(
                argumentSet(
                        "three resends on schedule",
                        List.of(
                                unconfirmed(EVENT_A, 0),
                                unconfirmed(EVENT_A, 5),
                                unconfirmed(EVENT_A, 10),
                                unconfirmed(EVENT_A, 15))),
                argumentSet(
                        "resends after slow responses",
                        List.of(
                                unconfirmed(EVENT_A, 0),
                                unconfirmed(EVENT_A, 8),
                                unconfirmed(EVENT_A, 16),
                                unconfirmed(EVENT_A, 24))),
                argumentSet(
                        "resends after very slow responses",
                        List.of(
                                unconfirmed(EVENT_A, 0),
                                unconfirmed(EVENT_A, 10),
                                unconfirmed(EVENT_A, 20),
                                unconfirmed(EVENT_A, 30))),
                argumentSet(
                        "one request more than the sender resends",
                        List.of(
                                unconfirmed(EVENT_A, 0),
                                unconfirmed(EVENT_A, 5),
                                unconfirmed(EVENT_A, 10),
                                unconfirmed(EVENT_A, 15),
                                unconfirmed(EVENT_B, 20))),
                argumentSet(
                        "request after a confirmed resend",
                        List.of(unconfirmed(EVENT_A, 0), confirmed(EVENT_A, 5), unconfirmed(EVENT_B, 10))),
                argumentSet(
                        "only confirmed requests",
                        List.of(confirmed(EVENT_A, 0), confirmed(EVENT_B, 5), confirmed(EVENT_C, 10))),
                argumentSet("too early for a resend", List.of(unconfirmed(EVENT_A, 0), unconfirmed(EVENT_B, 3))),
                argumentSet("resend after missed resends", List.of(unconfirmed(EVENT_A, 0), confirmed(EVENT_A, 15))),
                argumentSet("too late for a resend", List.of(unconfirmed(EVENT_A, 0), unconfirmed(EVENT_B, 27))),
                argumentSet(
                        "two confirmed requests after a failed one",
                        List.of(unconfirmed(EVENT_A, 0), confirmed(EVENT_A, 5), confirmed(EVENT_B, 6))),
                argumentSet(
                        "two simultaneous events",
                        List.of(
                                unconfirmed(EVENT_A, 0),
                                unconfirmed(EVENT_B, 0),
                                unconfirmed(EVENT_A, 5),
                                unconfirmed(EVENT_B, 5),
                                unconfirmed(EVENT_A, 10),
                                unconfirmed(EVENT_B, 10),
                                unconfirmed(EVENT_A, 15),
                                unconfirmed(EVENT_B, 15))),
                argumentSet(
                        "two interleaved events",
                        List.of(
                                unconfirmed(EVENT_A, 0),
                                unconfirmed(EVENT_B, 4),
                                unconfirmed(EVENT_A, 5),
                                unconfirmed(EVENT_B, 9),
                                unconfirmed(EVENT_A, 10),
                                unconfirmed(EVENT_B, 14),
                                unconfirmed(EVENT_A, 15),
                                unconfirmed(EVENT_B, 19))),
                argumentSet(
                        "new events after the last resend",
                        List.of(
                                unconfirmed(EVENT_A, 0),
                                unconfirmed(EVENT_A, 5),
                                unconfirmed(EVENT_A, 10),
                                unconfirmed(EVENT_A, 15),
                                confirmed(EVENT_B, 20),
                                confirmed(EVENT_C, 22))));
    }

    @ParameterizedTest
    @MethodSource("arrivals")
    void separatesEventsFromResends(List<Arrival> arrivals) {
        var requests = arrivals.stream().map(Arrival::request).toList();
        var expectedEvents = arrivals.stream().map(Arrival::event).toList();

        assertThat(matcher.match(requests)).isEqualTo(expectedEvents);
    }

    /** A request to which a success response is known to have been sent. */
    private static Arrival confirmed(int event, long atSecond) {
        return new Arrival(new Request(1000 * atSecond, true), event);
    }

    private static Arrival unconfirmed(int event, long atSecond) {
        return new Arrival(new Request(1000 * atSecond, false), event);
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
