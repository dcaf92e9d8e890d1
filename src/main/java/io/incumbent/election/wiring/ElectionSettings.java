package io.incumbent.election.wiring;

import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.monitoring.LeadershipLogConfig;
import io.incumbent.election.postgres.InstanceHeartbeatConfig;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.FileInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jboss.logging.Logger.Level;

/**
 * The validated settings of the election.
 *
 * @param healthBackoff whether the backoff after failed health checks rules out handovers to this instance
 * @param leadershipLevel the level at which changes of leadership are logged, or empty for the default levels
 */
public record ElectionSettings(
        InstanceIdentity identity,
        Timing timing,
        LeaseStoreType leaseStore,
        Optional<Duration> failbackDelay,
        boolean healthBackoff,
        Duration heartbeatInterval,
        Duration consistencyCheckInterval,
        Optional<Level> leadershipLevel) {

    private static final String GROUP_MISSING = """
            incumbent.election.group is not set. Name this service's election group with --group or \
            INCUMBENT_ELECTION_GROUP. An existing installation must keep its current name, which is 'default' only if \
            none was set, because a new name would elect a second leader. With systemd, set the name for this unit \
            alone: run 'systemctl edit UNIT', and add Environment=INCUMBENT_ELECTION_GROUP=NAME under [Service]. Do \
            not set it in /etc/incumbent.env, because that file overrides the groups of the other units""";

    static ElectionSettings of(
            InstanceIdentity identity,
            ElectionConfig config,
            Timing timing,
            ApplicationConfig application,
            InstanceHeartbeatConfig heartbeat,
            LeadershipLogConfig log) {
        int renewalsPerCheck = config.renewalsPerConsistencyCheck();
        // The last argument of each rule is the example value for its error message.
        ConfigRules.requireAtLeast("incumbent.election.renewals-per-consistency-check", renewalsPerCheck, 1, 10);
        config.failbackDelay()
                .ifPresent(delay -> ConfigRules.requireBetween(
                        "incumbent.election.failback-delay",
                        delay,
                        Duration.ZERO,
                        Duration.ofDays(30),
                        Duration.ofMinutes(5)));
        return new ElectionSettings(
                identity,
                timing,
                config.leaseStore(),
                config.failbackDelay(),
                application.healthBackoff(),
                heartbeat.heartbeatInterval(),
                timing.renewInterval().multipliedBy(renewalsPerCheck),
                log.leadershipLevel());
    }

    /**
     * Returns the timing as configured, without the {@linkplain TimingDerivation derivation} of unset values.
     *
     * @throws ConfigurationException if the timing settings are out of range or inconsistent
     */
    public static Timing timing(ElectionConfig config) {
        return timing(config, config.renewInterval(), config.margin(), config.callTimeout());
    }

    static Timing timing(ElectionConfig config, Duration renewInterval, Duration margin, Duration callTimeout) {
        boolean ridesThrough = config.databaseOutage() == ElectionConfig.DatabaseOutage.RIDE_THROUGH;
        if (ridesThrough && config.leaseStore() == LeaseStoreType.POSTGRESQL) {
            throw new ConfigurationException("incumbent.election.database-outage=ride-through requires Redis, because"
                    + " the instances need a second store to agree on the leader while PostgreSQL is down. Set"
                    + " incumbent.election.lease-store=redis, or set incumbent.election.database-outage=step-down");
        }
        try {
            var timing = new Timing(
                    config.ttl(),
                    renewInterval,
                    margin,
                    callTimeout,
                    config.drainTimeout(),
                    config.leaseStore() == LeaseStoreType.REDIS ? config.redisOutage() : Timing.RedisOutage.STEP_DOWN);
            return ridesThrough ? timing.withDatabaseRideThrough(config.databaseOutageLimit()) : timing;
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(e.getMessage(), e);
        }
    }

    /**
     * Creates the identity of this process, with an ID that is not registered yet.
     *
     * @throws ConfigurationException if a name would need escaping in a key, a column or a log line, or if a process
     *     that joins the election names no group
     */
    public static InstanceIdentity identity(
            ElectionConfig election, InstanceConfig instance, RunMode mode, String version, RandomGenerator random) {
        var hostname = election.hostname().or(ElectionSettings::systemHostname).orElse("unknown");
        return new InstanceIdentity(
                group(election, mode),
                ConfigRules.requireValidName(
                        "incumbent.instance.name", instance.name().orElseGet(() -> instanceNameFrom(hostname))),
                hostname,
                version,
                nonce(random),
                random);
    }

    private static String group(ElectionConfig election, RunMode mode) {
        var name = election.group().filter(text -> !text.isBlank());
        if (name.isPresent()) {
            return ConfigRules.requireValidName("incumbent.election.group", name.get());
        }
        if (mode.joinsElection()) {
            throw new ConfigurationException(GROUP_MISSING);
        }
        return InstanceIdentity.NO_GROUP;
    }

    /**
     * Returns a value that is unique to this process. It includes the time, because clones of a virtual machine can
     * share the state of their random number generator.
     */
    private static String nonce(RandomGenerator random) {
        return "%016x%016x-%d-%d"
                .formatted(
                        random.nextLong(),
                        random.nextLong(),
                        ProcessHandle.current().pid(),
                        System.nanoTime());
    }

    private static String instanceNameFrom(String hostname) {
        var sanitized = hostname.replaceAll("[^A-Za-z0-9._-]", "-").replaceAll("^[^A-Za-z0-9]+", "");
        return sanitized.isEmpty() ? "instance" : sanitized.substring(0, Math.min(sanitized.length(), 100));
    }

    private static Optional<String> systemHostname() {
        return Optional.ofNullable(System.getenv("HOSTNAME"))
                .filter(name -> !name.isBlank())
                .or(ElectionSettings::kernelHostname)
                .or(ElectionSettings::resolvedHostname);
    }

    private static Optional<String> kernelHostname() {
        try (var file = new FileInputStream("/proc/sys/kernel/hostname")) {
            return Optional.of(new String(file.readAllBytes(), StandardCharsets.UTF_8).strip())
                    .filter(name -> !name.isEmpty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The fallback for systems without {@code /proc}. Java returns the hostname only if it can resolve it. */
    private static Optional<String> resolvedHostname() {
        try {
            return Optional.of(InetAddress.getLocalHost().getHostName());
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }
}
