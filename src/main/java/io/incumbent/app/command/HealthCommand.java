package io.incumbent.app.command;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.api.status.DatabaseOnlyStatus;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.election.history.AllGroupsQuery;
import io.incumbent.election.status.InstanceStatus.Role;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Implements {@code incumbent status --quiet} through PostgreSQL, for {@code incumbent run} without {@code --http}. The
 * local instance is the one with the hostname and the instance name that this process derives from the same settings.
 * The CLI probes the local HTTP port first. If PostgreSQL lists no local instance, the command succeeds only if an
 * observer responded to that probe.
 *
 * <p>A container's health check lacks the instance's {@code --group} option. Without a name, the command therefore uses
 * the only group that has a local instance.
 */
@Singleton
@Unremovable
public class HealthCommand {

    private final QueryRunner runner;
    private final InstanceIdentity identity;
    private final ObjectMapper json;

    HealthCommand(QueryRunner runner, InstanceIdentity identity, ObjectMapper json) {
        this.runner = runner;
        this.identity = identity;
        this.json = json;
    }

    public int run(boolean observerResponds) {
        try {
            var groups = identity.hasGroup() ? List.of(identity.group()) : groupsWithLocalInstance();
            var roles = groups.size() == 1 ? localRoles(groups.getFirst()) : List.<Role>of();
            boolean healthy =
                    roles.isEmpty() ? observerResponds : roles.stream().anyMatch(HealthCommand::isHealthy);
            return healthy ? ExitCode.SUCCESS : ExitCode.FAILURE;
        } catch (DatabaseUnavailableException _) {
            return ExitCode.FAILURE;
        }
    }

    private List<String> groupsWithLocalInstance() {
        return AllGroupsQuery.read(runner, /* maxRuns= */ 0).stream()
                .filter(group -> group.snapshot().instances().stream()
                        .anyMatch(row -> isLocal(row.hostname(), row.name().orElse(""))))
                .map(AllGroupsQuery.Group::name)
                .toList();
    }

    private List<Role> localRoles(String group) {
        return new DatabaseOnlyStatus(runner.forGroup(group), json)
                .instances(Optional.empty())
                .valueStream()
                .filter(instance -> isLocal(
                        instance.path("hostname").asText(),
                        instance.path("name").asText()))
                .map(instance -> Role.valueOf(instance.path("role").asText().toUpperCase(Locale.ROOT)))
                .toList();
    }

    private boolean isLocal(String hostname, String name) {
        return hostname.equals(identity.hostname()) && name.equals(identity.name());
    }

    /** As in the health probe, an instance is healthy even if it is ineligible or fails a store check. */
    private static boolean isHealthy(Role role) {
        return switch (role) {
            case LEADER,
                    STANDBY,
                    STORE_ERROR,
                    CORDONED,
                    COOLDOWN,
                    INELIGIBLE,
                    ADOPTING,
                    NO_WORK,
                    PROGRAM_MISSING,
                    BACKOFF -> true;
            case SUSPENDED, DETACHED, UNHEALTHY, STOPPED, NO_HEARTBEAT -> false;
        };
    }
}
