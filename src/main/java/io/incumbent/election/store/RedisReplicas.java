package io.incumbent.election.store;

import io.incumbent.platform.logging.Diagnosis;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How many replicas must acknowledge a lease renewal during a ride-through. Unless it is configured, this is the most
 * that the group has ever seen, because a replica that has disappeared may have been promoted. This class is
 * thread-safe.
 */
public final class RedisReplicas {

    public static final String SETTING = "incumbent.redis.replicas";

    private final OptionalInt configured;
    private OptionalInt online = OptionalInt.empty();
    private int mostSeen;
    private boolean lacksWait;

    public RedisReplicas(OptionalInt configured) {
        this.configured = configured;
    }

    /**
     * Records how many replicas the primary lists, and how many of them respond. Listed replicas that do not respond
     * only prove that there is at least one, because a primary keeps listing the dead connection of a replica that has
     * already reconnected.
     */
    public synchronized void onCount(int listed, int responding) {
        online = OptionalInt.of(responding);
        int proven = Math.max(responding, Math.min(listed, 1));
        mostSeen = Math.max(mostSeen, proven);
    }

    /** Adopts the count stored in PostgreSQL, because an instance started in an isolated zone sees no replica. */
    public synchronized void onStored(int stored) {
        mostSeen = Math.max(mostSeen, stored);
    }

    /** Records whether the WAIT command is needed to get acknowledgments, but does not work. */
    public synchronized void setLacksWait(boolean lacking) {
        lacksWait = lacking;
    }

    public boolean isConfiguredAsNone() {
        return configured.equals(OptionalInt.of(0));
    }

    /** Returns whether the first count of replicas is still pending. A failed WAIT command also ends this state. */
    public synchronized boolean isCounting() {
        return online.isEmpty() && !lacksWait;
    }

    public synchronized int mostSeen() {
        return mostSeen;
    }

    /** Returns how many replicas must acknowledge, or empty if they have never been counted. */
    public synchronized OptionalInt expected() {
        if (configured.isPresent()) {
            return configured;
        }
        return online.isPresent() || mostSeen > 0 ? OptionalInt.of(mostSeen) : OptionalInt.empty();
    }

    /**
     * Returns the witness of a Redis primary: a value that stays the same only while that primary has seen every
     * leader. After a promotion of PostgreSQL, an unchanged witness proves that no term was lost.
     *
     * <p>A missing replica may have been promoted, which does not change the old primary's server ID. There is
     * therefore no witness while a replica is missing. A new instance may not know yet that one is missing, so the
     * witness also includes the number of replicas that respond, and changes when one disappears.
     *
     * @param serverId changes whenever Redis restarts or fails over
     * @param epoch changes whenever Redis loses its copy of the term
     * @param synchronizations changes whenever a replica connects, which may have been a primary in the meantime
     */
    public synchronized Optional<String> witness(
            String serverId, String epoch, String synchronizations, int responding) {
        return responding >= expected().orElse(0)
                ? Optional.of(String.join(" ", serverId, epoch, synchronizations, Integer.toString(responding)))
                : Optional.empty();
    }

    /** Returns why the replicas would prevent a ride-through now. */
    public synchronized Optional<Diagnosis> obstacle() {
        if (expected().equals(OptionalInt.of(0))) {
            return Optional.empty();
        }
        if (online.isEmpty()) {
            return Optional.of(unreported());
        }
        if (online.getAsInt() < expected().orElseThrow()) {
            return Optional.of(missing(online.getAsInt(), expected().orElseThrow()));
        }
        return lacksWait
                ? Optional.of(Diagnosis.of(
                        "The replicas of Redis cannot acknowledge in time without the WAIT command.",
                        "Allow it with `ACL SETUSER <user> +wait`, or increase incumbent.election.ttl."))
                : Optional.empty();
    }

    /** Returns a warning if the setting omits replicas that are online. */
    public synchronized Optional<Diagnosis> settingTooLow() {
        if (configured.isEmpty() || configured.getAsInt() >= online.orElse(0)) {
            return Optional.empty();
        }
        return Optional.of(Diagnosis.of(
                "%s is %d, but Redis has more replicas (%d)."
                        .formatted(SETTING, configured.getAsInt(), online.getAsInt()),
                "Raise or remove the setting. Otherwise, a partition can cause two leaders."));
    }

    public static Diagnosis missing(int responding, int expected) {
        return Diagnosis.of(
                "Redis replicas are missing (responding: %d, expected: %d).".formatted(responding, expected),
                "Reconnect them. Do not replace a replica that may have been promoted. Only if it was shut down"
                        + " permanently, replace it or set " + SETTING + " to the remaining number.");
    }

    public static Diagnosis unreported() {
        return Diagnosis.of(
                "Redis has not reported its replicas.",
                "Allow the INFO or WAIT command. Only if Redis has no replicas, set " + SETTING + "=0.");
    }
}
