package io.incumbent.webhook.intake;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.incumbent.webhook.intake.ProviderModel.Format;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.signal.SignalBody;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Generates a random sequence of new events, retries and regrouped batches from a {@link ProviderModel}. */
final class ProviderTraffic {

    static final String SOURCE = "provider";

    /** The number of values that {@code $shared} and {@code $same} can have. It is small to make collisions common. */
    private static final int POOL_SIZE = 2;

    /**
     * Something that happened at the provider.
     *
     * @param content the text that represents the event in a body, which other events can have too
     */
    record Event(int number, Format format, String sharedId, String content) {}

    record Webhook(List<Event> events, IntakeRequest request) {}

    private final ProviderModel model;
    private final RandomGenerator random;

    /** Keeps the IDs and contents of this sequence apart from all others in the same database. */
    private final String prefix = UUID.randomUUID() + "-";

    private final List<List<Event>> sent = new ArrayList<>();
    private int eventCount;

    ProviderTraffic(ProviderModel model, RandomGenerator random) {
        this.model = model;
        this.random = random;
    }

    Webhook next() {
        var events = sent.isEmpty() || random.nextInt(5) < 3 ? newEvents() : retry();
        sent.add(events);
        return new Webhook(events, toRequest(events));
    }

    private List<Event> newEvents() {
        var format = pick(model.formats());
        int count = format.envelope().isPresent() ? random.nextInt(1, 3) : 1;
        return Stream.generate(() -> newEvent(format)).limit(count).toList();
    }

    private Event newEvent(Format format) {
        int number = eventCount++;
        var content = format.event().contains("$data") ? "data" + number : "same" + random.nextInt(POOL_SIZE);
        return new Event(number, format, prefix + random.nextInt(POOL_SIZE), prefix + content + "-end");
    }

    /** Repeats an earlier request. A batch can be reordered, and can lose and gain members. */
    private List<Event> retry() {
        var earlier = pick(sent);
        var format = earlier.getFirst().format();
        if (format.envelope().isEmpty() || random.nextInt(3) == 0) {
            return earlier;
        }
        var regrouped = new ArrayList<>(earlier);
        if (random.nextBoolean()) {
            Collections.shuffle(regrouped, random);
        }
        if (random.nextBoolean() && regrouped.size() > 1) {
            regrouped.removeLast();
        }
        regrouped.add(newEvent(format));
        return regrouped;
    }

    private IntakeRequest toRequest(List<Event> events) {
        var first = events.getFirst();
        var format = first.format();
        var list = events.stream().map(event -> fill(format.event(), event)).collect(joining(","));
        var request = new ProviderSigner.Request(
                fill(format.envelope().orElse("$events"), first).replace("$events", list));
        format.headers().forEach((name, value) -> request.headers.put(name, fill(value, first)));
        model.signer().sign().accept(request);
        return SignalRequests.of(
                SignalRequests.head(
                        List.of(SOURCE),
                        name -> Stream.ofNullable(request.headers.get(name)).toList(),
                        name -> Stream.ofNullable(request.query.get(name)).toList(),
                        Optional.of(format.contentType()),
                        () -> List.<Map.Entry<String, String>>copyOf(request.headers.entrySet())),
                new SignalBody(request.body.getBytes(UTF_8)));
    }

    private String fill(String template, Event event) {
        return template.replace('\'', '"')
                .replace("$unique", prefix + "id" + event.number())
                .replace("$shared", event.sharedId())
                .replace("$data", event.content())
                .replace("$same", event.content())
                .replace("$attempt", prefix + "attempt" + sent.size());
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
