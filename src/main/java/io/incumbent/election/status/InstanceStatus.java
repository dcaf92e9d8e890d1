package io.incumbent.election.status;

import com.fasterxml.jackson.annotation.JsonValue;
import io.incumbent.election.store.StoreError;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An item of {@code GET /instances}. The fields are documented in META-INF/openapi.yaml. */
@RegisterForReflection
public record InstanceStatus(
        String instance,
        String hostname,
        String version,
        Instant startedAt,
        Instant lastHeartbeat,
        boolean leader,
        boolean stale,
        double secondsSinceHeartbeat,
        @Nullable String name,
        String candidacy,
        int priority,
        boolean mayTakeOver,
        @Nullable Long ttlMillis,
        @Nullable Long marginMillis,
        @Nullable Long heartbeatMillis,
        @Nullable String address,
        Role role,
        String roleLabel,
        @Nullable StoreError storeError,
        List<String> actions) {

    private static final Pattern RANDOM_SUFFIX = Pattern.compile("-[0-9a-f]{8}$");

    /** Returns an instance ID without the random suffix that distinguishes one process from the next. */
    static String shortName(String instance) {
        return RANDOM_SUFFIX.matcher(instance).replaceFirst("");
    }

    /** The role of an instance in its group. */
    @RegisterForReflection
    public enum Role {
        LEADER("Leader"),
        /** The instance is running and eligible, so it can take over. */
        STANDBY("Standby"),
        /** The instance is eligible and still bids, but its checks of PostgreSQL or Redis keep failing. */
        STORE_ERROR("Store error"),
        /** The instance is running and holds the latest term, but must not act until it has renewed that term. */
        SUSPENDED("Leadership suspended"),
        CORDONED("Cordoned"),
        /** The instance is temporarily ineligible because an operator made it step down. */
        COOLDOWN("Cooldown"),
        INELIGIBLE("Ineligible"),
        /** The instance's workload may still have a pod without Incumbent. */
        ADOPTING("Waiting for pods without Incumbent to stop"),
        /** The instance accepts application sessions, but none is ready to work. */
        DETACHED("Waiting for its application"),
        /** The instance has neither a program nor a session socket, although a live member has one. It bids last. */
        NO_WORK("No program or session socket"),
        /** The program, its directory or its interpreter is missing or not executable. */
        PROGRAM_MISSING("Program missing or not executable"),
        UNHEALTHY("Application unhealthy"),
        /** The instance is temporarily not handed leadership, because its application was unhealthy while it led. */
        BACKOFF("Backoff after failed health checks"),
        /** The instance has shut down or is shutting down. */
        STOPPED("Stopped"),
        /** The instance has crashed, is hung, or cannot reach PostgreSQL. */
        NO_HEARTBEAT("No heartbeat");

        private final String label;

        Role(String label) {
            this.label = label;
        }

        String label() {
            return label;
        }

        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
