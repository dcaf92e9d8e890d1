package io.incumbent.platform.config;

import static java.util.Map.entry;
import static java.util.stream.Collectors.toUnmodifiableMap;

import java.util.Map;
import java.util.Optional;

/** The former names of renamed configuration keys. They remain valid as aliases; see {@link KeyAliases}. */
public final class RenamedKeys {

    /** Maps each former name to the current name. */
    public static final Map<String, String> CURRENT_NAMES = Map.ofEntries(
            entry("incumbent.delivery.breaker-first", "incumbent.delivery.breaker-initial-delay"),
            entry("incumbent.delivery.breaker-longest", "incumbent.delivery.breaker-max-delay"),
            entry("incumbent.delivery.retry-factor", "incumbent.delivery.backoff-multiplier"),
            entry("incumbent.delivery.retry-first", "incumbent.delivery.initial-backoff"),
            entry("incumbent.delivery.retry-longest", "incumbent.delivery.max-backoff"),
            entry("incumbent.election.check-every-beats", "incumbent.election.renewals-per-consistency-check"),
            entry("incumbent.election.heartbeat", "incumbent.election.renew-interval"),
            entry("incumbent.http.head-timeout", "incumbent.http.header-timeout"),
            entry("incumbent.ledger.forget-after", "incumbent.history.instance-retention"),
            entry("incumbent.ledger.history-retention", "incumbent.history.retention"),
            entry("incumbent.ledger.sign-of-life-every", "incumbent.instance.heartbeat-interval"),
            entry("incumbent.ledger.stale-after", "incumbent.instance.stale-after"),
            entry("incumbent.observe.timeout", "incumbent.query.timeout"),
            entry("incumbent.schema.holder-silence", "incumbent.schema.lock-holder-idle-timeout"),
            entry("incumbent.schema.retry-first", "incumbent.schema.initial-backoff"),
            entry("incumbent.schema.retry-longest", "incumbent.schema.max-backoff"),
            entry("incumbent.schema.watch-every", "incumbent.schema.poll-interval"),
            entry("incumbent.shutdown.answer-on", "incumbent.shutdown.drain-delay"),
            entry("incumbent.shutdown.lead-on", "incumbent.shutdown.step-down-delay"),
            entry("incumbent.signals.follower-policy", "incumbent.signals.standby-policy"),
            entry("incumbent.signals.group-size", "incumbent.signals.batch-size"));

    private static final Map<String, String> FORMER_NAMES =
            CURRENT_NAMES.entrySet().stream().collect(toUnmodifiableMap(Map.Entry::getValue, Map.Entry::getKey));

    private RenamedKeys() {}

    /** Returns the current name of a key, which is the key itself unless it was renamed. */
    static String currentName(String key) {
        return CURRENT_NAMES.getOrDefault(key, key);
    }

    static Optional<String> formerName(String key) {
        return Optional.ofNullable(FORMER_NAMES.get(key));
    }

    /** Overrides a key under both of its names, so that the override cannot conflict with a value set by the user. */
    public static void override(String key, String value) {
        System.setProperty(key, value);
        formerName(key).ifPresent(formerName -> System.setProperty(formerName, value));
    }
}
