package io.incumbent.election.routing;

import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.smallrye.health.api.AsyncHealthCheck;
import io.smallrye.health.api.HealthGroup;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;
import org.eclipse.microprofile.health.Startup;

/** Produces the health checks behind the liveness, startup, and readiness probes. */
@Singleton
class Probes {

    private final Leadership leadership;
    private final InstanceHealth health;
    private final RoutingConfig routing;

    Probes(Leadership leadership, InstanceHealth health, RoutingConfig routing) {
        this.leadership = leadership;
        this.health = health;
        this.routing = routing;
    }

    /** Returns the liveness check, which stays UP during store outages. An observer has no loops, so it is UP. */
    @Produces
    @Singleton
    @Liveness
    AsyncHealthCheck alive(RunMode runMode) {
        return () -> {
            var response = HealthCheckResponse.named("beat").status(runMode == RunMode.OBSERVE || health.isAlive());
            if (runMode == RunMode.OBSERVE) {
                response.withData("observer", true);
                var group = leadership.state().group();
                if (!group.equals(InstanceIdentity.NO_GROUP)) {
                    response.withData("group", group);
                }
            }
            var stuck = health.stuckLoops();
            if (!stuck.isEmpty()) {
                response.withData("stuckLoops", String.join(",", stuck));
            }
            return Uni.createFrom().item(response.build());
        };
    }

    @Produces
    @Singleton
    @Startup
    AsyncHealthCheck started() {
        return () -> Uni.createFrom()
                .item(HealthCheckResponse.named("database")
                        .status(health.isStarted())
                        .build());
    }

    /** Returns a check that goes DOWN as soon as the leader's validity period expires or it begins to step down. */
    @Produces
    @Singleton
    @Readiness
    @HealthGroup("leader")
    AsyncHealthCheck leader() {
        return leadershipCheck("leader", state -> state.term().isPresent());
    }

    @Produces
    @Singleton
    @HealthGroup("instance")
    AsyncHealthCheck instance() {
        return leadershipCheck("instance", health::isHealthy);
    }

    /**
     * Returns the check for a pod's readiness probe. With readiness routing, it is UP on the leader, and on the
     * successor as soon as the leader is about to hand over to it. With other routing modes, it is UP on every healthy
     * instance.
     *
     * <p>A stopping instance keeps reporting its last result. Kubernetes routes requests to a terminating pod only
     * while no other pod is Ready and its own probe still succeeds. This lets the former leader serve requests until
     * the Service routes to its successor. Otherwise no pod would serve them. An instance that exits because its
     * program has failed does not keep its last result, but reports DOWN; see {@link InstanceHealth#leaveServices}.
     */
    @Produces
    @Singleton
    @HealthGroup("serving")
    AsyncHealthCheck serving() {
        var lastResult = new AtomicBoolean();
        return leadershipCheck("serving", state -> {
            if (state.role() != PublicRole.STOPPED) {
                lastResult.set(shouldServe(state));
            }
            return lastResult.get() && !health.isLeavingServices();
        });
    }

    private boolean shouldServe(LeadershipState state) {
        return switch (routing.mode()) {
            case READINESS -> state.term().isPresent() || leadership.reportReadyAsSuccessor();
            case LABEL, ENDPOINTSLICE -> health.isHealthy(state);
        };
    }

    /** Creates a check whose response includes the role, remaining validity period, and term for troubleshooting. */
    private AsyncHealthCheck leadershipCheck(String name, Predicate<LeadershipState> isUp) {
        return () -> {
            var state = leadership.state();
            var response = HealthCheckResponse.named(name)
                    .status(isUp.test(state))
                    .withData("group", state.group())
                    .withData("role", state.role().code())
                    .withData("trustedForMillis", state.trustedFor().toMillis());
            state.term().ifPresent(term -> response.withData("term", term.number()));
            return Uni.createFrom().item(response.build());
        };
    }
}
