package io.incumbent.app.command;

import io.incumbent.api.status.DatabaseOnlyStatus;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.election.status.InstanceStatus.Role;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.Locale;
import java.util.Optional;

/**
 * Implements {@code incumbent status --quiet} through PostgreSQL, for {@code incumbent run} without {@code --http}. The
 * local instance is the one with the hostname and the instance name that this process derives from the same settings.
 * The CLI probes the local HTTP port first. If PostgreSQL lists no local instance, the command succeeds only if an
 * observer responded to that probe.
 */
@Singleton
@Unremovable
public class HealthCommand {

    private final DatabaseOnlyStatus database;
    private final InstanceIdentity identity;

    HealthCommand(DatabaseOnlyStatus database, InstanceIdentity identity) {
        this.database = database;
        this.identity = identity;
    }

    public int run(boolean observerResponds) {
        try {
            var roles = database.instances(Optional.empty())
                    .valueStream()
                    .filter(instance -> instance.path("hostname").asText().equals(identity.hostname())
                            && instance.path("name").asText().equals(identity.name()))
                    .map(instance -> Role.valueOf(instance.path("role").asText().toUpperCase(Locale.ROOT)))
                    .toList();
            boolean healthy =
                    roles.isEmpty() ? observerResponds : roles.stream().anyMatch(HealthCommand::isHealthy);
            return healthy ? ExitCode.SUCCESS : ExitCode.FAILURE;
        } catch (DatabaseUnavailableException _) {
            return ExitCode.FAILURE;
        }
    }

    /** As in the health probe, an instance is healthy even if it is ineligible or fails a store check. */
    private static boolean isHealthy(Role role) {
        return switch (role) {
            case LEADER, STANDBY, STORE_ERROR, CORDONED, COOLDOWN, INELIGIBLE, BACKOFF -> true;
            case SUSPENDED, DETACHED, UNHEALTHY, STOPPED, NO_HEARTBEAT -> false;
        };
    }
}
