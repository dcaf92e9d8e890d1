package io.incumbent.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The metadata of one of Incumbent's metrics. Each package registers its own meters by name, and
 * {@link MetricDefinitionFilter} applies the matching definition to them.
 *
 * @param name the Micrometer name of the meter
 * @param unit the base unit, or empty to keep the unit that the meter was registered with
 * @param buckets the upper bounds of the histogram buckets, in milliseconds for timers. Each bucket adds a time series.
 */
record MetricDefinition(String name, String description, Optional<String> unit, List<Long> buckets) {

    /** All metrics, sorted by name. */
    static final List<MetricDefinition> ALL = List.of(
            metric(
                    "incumbent.application.healthy",
                    "1 if this instance's application passes its health check, otherwise 0. NaN if no health"
                            + " check is configured"),
            metric(
                    "incumbent.authentications.refused",
                    "Requests rejected because of a missing or invalid signature or token, by API"),
            inSeconds(
                    "incumbent.beat.last.granted.timestamp",
                    "Unix time at which the store last granted a lease renewal to this instance. NaN if it never has"),
            metric("incumbent.beats", "Lease renewals by this instance as the leader, by store and outcome"),
            metric("incumbent.build.info", "Always 1. The labels give the Incumbent and Java versions"),
            metric(
                    "incumbent.connections.available",
                    "Number of connections that PostgreSQL allows for Incumbent's role. Reported by the leader only"),
            metric(
                    "incumbent.connections.demanded",
                    "Maximum number of connections that all instances using this database can open. Reported by"
                            + " the leader only"),
            metric(
                    "incumbent.connections.own",
                    "Maximum number of PostgreSQL connections that this instance can open, across all its pools"),
            metric("incumbent.database.state", "1 for the current state of database setup, 0 for the other states"),
            metric("incumbent.deliveries", "Delivery attempts, by outcome"),
            metric("incumbent.delivery", "Duration of delivery attempts, including those that could not connect")
                    .withBuckets(5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000),
            metric(
                    "incumbent.delivery.breaker.open",
                    "1 while the circuit breaker is open or half-open because the target is failing, otherwise 0"),
            metric(
                    "incumbent.delivery.held",
                    "1 while all deliveries are paused because the target sent Retry-After, otherwise 0"),
            metric("incumbent.delivery.in.flight", "Deliveries in progress"),
            metric(
                    "incumbent.delivery.rate.limit",
                    "Delivery rate limit in requests per second, either configured or learned from a target that"
                            + " throttles. NaN if there is no limit"),
            metric(
                    "incumbent.delivery.retries.paused",
                    "1 while retries are paused because they keep failing or the target sent Retry-After, otherwise 0"),
            metric(
                    "incumbent.delivery.tenants.held",
                    "Tenants whose deliveries are paused because the target sent Retry-After"),
            metric(
                    "incumbent.dispatch.claimed",
                    "Signals claimed through this instance, including claims by pull workers"),
            metric(
                    "incumbent.dispatch.dead",
                    "Dead-lettered signals, by cause: the target's HTTP status code, max-age or worker"),
            metric("incumbent.dispatch.lag", "How long the oldest signal in each claimed batch had been due"),
            metric(
                            "incumbent.dispatch.latency",
                            "Time from storing a signal to completing it, including all attempts and backoff delays")
                    .withBuckets(10, 50, 100, 500, 1000, 5000, 10_000, 60_000, 300_000, 3_600_000),
            metric("incumbent.dispatch.retries", "Claimed signals that had been attempted before"),
            metric(
                    "incumbent.dispatch.settled",
                    "Processing outcomes reported to this instance. The outcome late means that the claim had"
                            + " expired and was taken over"),
            inSeconds(
                    "incumbent.dispatch.snapshot.age",
                    "How long the oldest PostgreSQL snapshot or transaction has prevented vacuuming of"
                            + " the queue. Reported by instances that claim signals"),
            metric("incumbent.dispatch.taken.over", "Claimed signals whose previous claim expired without an outcome"),
            metric(
                    "incumbent.event.streams",
                    "Clients currently subscribed to this instance's leadership event stream"),
            metric(
                    "incumbent.event.streams.dropped",
                    "Event streams that were closed because the client stopped reading"),
            inSeconds(
                    "incumbent.failover.worst.case",
                    "Longest time without a leader after a crash while both stores are available,"
                            + " calculated from the configuration"),
            metric(
                    "incumbent.fence",
                    "Duration of fenced transactions, including the wait for a connection, by outcome"),
            metric(
                    "incumbent.fence.claim.waits",
                    "Term claims by this instance that timed out while waiting for a lock, such as the fencing lock"),
            metric(
                    "incumbent.http.connections.refused",
                    "Connections that were closed before their first request because the port was at its"
                            + " connection limit, or because the memory for connections was full"),
            metric(
                    "incumbent.instance.info",
                    "Always 1. The labels give the instance ID and hostname. Absent until the instance has registered"),
            metric("incumbent.instances.known", "Instances registered in the database. Reported by the leader only"),
            metric("incumbent.instances.may.take.over", "Standbys that can take over. Reported by the leader only"),
            metric(
                    "incumbent.instances.stale",
                    "Registered instances whose heartbeat is overdue. Reported by the leader only"),
            metric("incumbent.leader", "1 if this instance is the verified leader, otherwise 0"),
            inSeconds(
                    "incumbent.leaderless",
                    "Time during which this instance knew of no leader, counted from its registration."
                            + " The rate is the fraction of time without a leader"),
            metric(
                    "incumbent.leadership.changes",
                    "Times this instance gained or lost verified leadership, by direction and reason"),
            metric(
                            "incumbent.leadership.gain",
                            "Time from the first request of an election attempt to verified leadership")
                    .withBuckets(5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000),
            metric(
                    "incumbent.leadership.unverified",
                    "Terms that this instance claimed but could not verify, by cause"),
            metric("incumbent.log.dropped", "Log lines that were dropped because the log output was blocked"),
            metric("incumbent.loop.failures", "Unexpected errors that aborted one iteration of a background loop"),
            metric("incumbent.paused", "1 while automatic failover is paused (maintenance mode), otherwise 0"),
            metric(
                    "incumbent.pool.exhausted",
                    "Requests that timed out waiting for a connection from the traffic pool"),
            metric("incumbent.pool.in.use", "Connections in use in the traffic pool"),
            metric("incumbent.pool.wait", "Time spent waiting for a connection from the traffic pool"),
            metric("incumbent.pool.waiting", "Callers waiting for a connection from the traffic pool"),
            metric(
                    "incumbent.queue.expired.claims",
                    "Signals whose claim expired without an outcome and that have not been claimed again."
                            + " Reported by the leader only"),
            inSeconds(
                    "incumbent.queue.oldest.due.age",
                    "How long the oldest claimable signal has been due, or 0 if none is due. Reported by"
                            + " the leader only"),
            metric(
                    "incumbent.queue.signals",
                    "Signals by state, capped at 10,000 per state. A held signal is blocked by an earlier one"
                            + " with the same ordering key. Reported by the leader only"),
            metric(
                    "incumbent.ride.through.state",
                    "1 for the current state of a configured ride-through, otherwise 0. Reported by the leader only"),
            metric("incumbent.role", "1 for the current role of this instance, 0 for the other roles"),
            metric(
                    "incumbent.routing.current",
                    "1 if the leader has updated Kubernetes routing to point to itself, 0 if the update failed."
                            + " NaN on standbys and with readiness routing"),
            metric("incumbent.routing.failures", "Failed Kubernetes API requests, by error code"),
            metric("incumbent.schedules.skipped", "Scheduled runs that were skipped to prevent overlap, by schedule"),
            metric("incumbent.signals.body", "Size of incoming webhook bodies")
                    .withUnit("bytes")
                    .withBuckets(1000, 10_000, 100_000, 1_000_000),
            metric(
                    "incumbent.signals.basic.auth",
                    "Webhook requests to sources that use basic authentication, by source and credentials"),
            metric(
                    "incumbent.signals.body.mismatches",
                    "Webhooks with the key of a stored signal but a different body, by outcome"),
            metric("incumbent.signals.buffered", "Webhooks that are kept in memory until PostgreSQL is available"),
            metric("incumbent.signals.group", "Number of signals stored per transaction")
                    .withBuckets(1, 2, 5, 10, 20, 50, 100, 200),
            metric("incumbent.signals.lost", "Webhooks that were authenticated but not stored, by reason"),
            metric(
                    "incumbent.signals.refused",
                    "Webhooks that were not stored and that the sender is unlikely to retry, by reason"),
            metric("incumbent.signals.store", "Duration of the transactions that store signals")
                    .withBuckets(1, 2, 5, 10, 25, 50, 100, 250, 500, 1000, 2500),
            metric("incumbent.signals.taken", "Incoming webhook requests, by outcome"),
            metric("incumbent.signals.waiting", "Webhook requests that are being parsed or are waiting to be stored"),
            metric("incumbent.split.brains", "Times Redis and PostgreSQL disagreed about the leader, by kind"),
            metric("incumbent.standby.store.error", "Always 1. Present while a standby cannot use a store"),
            metric(
                    "incumbent.store.reachable",
                    "1 if the store responded to the election's most recent calls, 0 if they failed. NaN before"
                            + " the first call"),
            metric("incumbent.sync", "Duration of the election's calls to a store, including failed calls")
                    .withBuckets(1, 2, 5, 10, 25, 50, 100, 250, 500, 1000, 2500),
            metric("incumbent.sync.attempts", "Election calls to a store that this instance has started"),
            inSeconds(
                    "incumbent.sync.last.success.timestamp",
                    "Unix time of the last successful election call to the store. NaN if none has succeeded"),
            metric(
                    "incumbent.sync.recent.failure.ratio",
                    "Fraction of the last 100 election calls to the store that failed, from 0 to 1. NaN before"
                            + " the first call"),
            inSeconds(
                    "incumbent.sync.recent.mean",
                    "Mean duration of the last 100 election calls to the store. NaN before the first call"),
            metric(
                    "incumbent.syncs",
                    "Completed election calls to a store. A call that the store denies still counts as a success,"
                            + " because the store responded"),
            metric(
                    "incumbent.term",
                    "Current term (fencing token) if this instance is the verified leader, otherwise 0"),
            inSeconds(
                    "incumbent.trust",
                    "Time left in the leadership validity period if this instance is the verified leader, otherwise 0"),
            inSeconds(
                    "incumbent.trust.limit",
                    "Full leadership validity period that a renewal grants: the configured TTL minus the"
                            + " safety margin"),
            inSeconds("incumbent.ttl", "Configured time for which the lease and the term last without a renewal"),
            metric(
                    "incumbent.work.consecutive.failures",
                    "Consecutive times that the group's work has failed, capped at 20. From 3, it keeps failing"));

    private static MetricDefinition metric(String name, String description) {
        return new MetricDefinition(name, description, Optional.empty(), List.of());
    }

    private static MetricDefinition inSeconds(String name, String description) {
        return metric(name, description).withUnit("seconds");
    }

    private MetricDefinition withUnit(String baseUnit) {
        return new MetricDefinition(name, description, Optional.of(baseUnit), buckets);
    }

    private MetricDefinition withBuckets(long... upperBounds) {
        return new MetricDefinition(
                name, description, unit, Arrays.stream(upperBounds).boxed().toList());
    }
}
