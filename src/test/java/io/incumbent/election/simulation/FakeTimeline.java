package io.incumbent.election.simulation;

import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The timeline of the simulated PostgreSQL, and the rules for a row that it has inherited. */
final class FakeTimeline {
    private static final long UNKNOWN = 0;
    private static final long SKIP = 1_000_000;
    private static final Duration CHECKPOINT_DELAY = Duration.ofSeconds(5);

    private final Ticker clock;
    private final PlantedBug bug;
    private final Map<String, Heartbeat> heartbeats = new HashMap<>();
    private long timeline = 1;
    private long promotedAt;
    private boolean hidden;

    /** The columns of the leadership row that concern promotions. */
    record Lineage(long timeline, Optional<String> witness, Optional<Sighting> sighting) {}

    /** When an instance first saw a new timeline, and how long claims must wait from then on. */
    record Sighting(long timeline, long at, Duration length) {}

    private record Heartbeat(Duration ttl, long at) {}

    FakeTimeline(Ticker clock, PlantedBug bug) {
        this.clock = clock;
        this.bug = bug;
    }

    void promote() {
        timeline++;
        promotedAt = clock.nanos();
    }

    void hide() {
        hidden = true;
    }

    boolean isHidden() {
        return hidden;
    }

    private long visible() {
        if (hidden || bug == PlantedBug.PROMOTION_UNDETECTED) {
            return UNKNOWN;
        }
        boolean lags = bug == PlantedBug.TIMELINE_FROM_CHECKPOINT
                && timeline > 1
                && clock.nanos() - promotedAt < CHECKPOINT_DELAY.toNanos();
        return lags ? timeline - 1 : timeline;
    }

    /** Returns what a request would name if it took the server's word for the timeline. */
    Continuity confirming(Continuity request) {
        return new Continuity(request.witness(), timeline, Optional.empty());
    }

    void onHeartbeat(String instance, Duration ttl) {
        heartbeats.put(instance, new Heartbeat(ttl, clock.nanos()));
    }

    /** Returns the columns after a grant. The request is empty if the caller keeps its lease in PostgreSQL. */
    Lineage stamp(Optional<Continuity> request) {
        return new Lineage(
                request.isEmpty() ? UNKNOWN : visible(), request.flatMap(Continuity::witness), Optional.empty());
    }

    boolean isInherited(Lineage row) {
        return row.timeline() != UNKNOWN && visible() != UNKNOWN && row.timeline() != visible();
    }

    boolean isUnconfirmed(Lineage row, Optional<Continuity> request) {
        return isInherited(row)
                && request.filter(it -> it.confirmedTimeline() != visible()).isPresent();
    }

    /** Starts or lengthens the wait of an inherited row. */
    Lineage noted(Lineage row, Duration rowTtl, long renewedAt, Duration callerTtl) {
        long now = clock.nanos();
        var earlier = row.sighting()
                .filter(it -> it.timeline() == visible() || bug == PlantedBug.WAIT_FROM_FIRST_PROMOTION)
                .filter(it -> now - it.at() >= 0);
        if (!isInherited(row)
                || earlier.filter(it -> it.length().compareTo(callerTtl) >= 0).isPresent()) {
            return row;
        }
        var running = heartbeats.values().stream()
                .filter(it -> it.at() + 3 * it.ttl().toNanos() - renewedAt >= 0)
                .map(it -> bug == PlantedBug.WAIT_IGNORES_OTHER_TTLS ? Duration.ZERO : it.ttl());
        var length = Stream.concat(Stream.of(rowTtl, callerTtl), running)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        var sighting = new Sighting(visible(), earlier.map(Sighting::at).orElse(now), length);
        return new Lineage(row.timeline(), row.witness(), Optional.of(sighting));
    }

    Duration remainingWait(Lineage row) {
        return row.sighting()
                .map(it -> it.length().minusNanos(clock.nanos() - it.at()))
                .filter(Duration::isPositive)
                .orElse(Duration.ZERO);
    }

    /** Returns whether another bid may claim the inherited row without confirming the timeline. */
    boolean hasWaited(Lineage row, Continuity request, boolean released) {
        boolean couldConfirm = row.witness().isPresent() && row.witness().equals(request.witness());
        return !couldConfirm
                && (remainingWait(row).isZero()
                        || bug == PlantedBug.SKIP_WITHOUT_WAIT
                        || (bug == PlantedBug.NO_WAIT_AFTER_RELEASE && released));
    }

    TermResponse reject(Lineage row, Duration remaining) {
        return new TermResponse.Inherited(visible(), row.witness(), remaining);
    }

    long termAfterWait(Lineage row, Term stored, Term inRedis) {
        long timelines = bug == PlantedBug.SKIP_IGNORES_MISSED_TIMELINES ? 1 : Math.max(1, visible() - row.timeline());
        long base = bug == PlantedBug.SKIP_FROM_TERM_IN_REDIS
                ? Math.max(stored.number(), inRedis.number())
                : stored.number();
        return Math.max(base + (bug == PlantedBug.WAIT_WITHOUT_SKIP ? 1 : SKIP * timelines), inRedis.number() + 1);
    }
}
