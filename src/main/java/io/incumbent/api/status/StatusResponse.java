package io.incumbent.api.status;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.api.jobs.JobHealth;
import io.incumbent.election.status.Evidence;
import io.incumbent.election.status.Finding;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.StatusEvaluator;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.webhook.query.DeliveryHealth;
import io.incumbent.webhook.query.DeliveryState;
import io.incumbent.webhook.query.SignalQueries;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The response of {@code GET /status}: the status of the election, and how deliveries and jobs affect its verdict.
 *
 * @param deliveries empty if PostgreSQL could not be queried
 * @param jobs empty if the group has no crontab, or if PostgreSQL could not be queried
 */
@RegisterForReflection
public record StatusResponse(
        @JsonUnwrapped GroupStatus election, Optional<DeliveryHealth> deliveries, Optional<JobHealth.Counts> jobs) {

    private static final Finding JOBS_UNKNOWN =
            Finding.of("The query for crontab jobs failed, so this status does not cover them.");

    /** Queries the health of the deliveries and the jobs. If one query fails, the rest is still returned. */
    static StatusResponse of(Evidence evidence, SignalQueries queries, Function<String, JobHealth> jobHealth) {
        if (evidence.snapshot().isEmpty()) {
            return ofElection(evidence);
        }
        var deliveries = tryQuery(queries::health);
        var findings = deliveries
                .map(health -> new DeliveryState(health.failing(), health.dead(), health.pauses(), health.rejected()))
                .map(DeliveryFindings::of)
                .orElse(List.of());
        var jobs = tryQuery(() -> jobHealth.apply(evidence.group()));
        var status = jobs.map(health -> health.evaluate(evidence, findings))
                .orElseGet(() -> StatusEvaluator.evaluate(
                        evidence,
                        Stream.concat(findings.stream(), Stream.of(JOBS_UNKNOWN))
                                .toList()));
        return new StatusResponse(status, deliveries, jobs.flatMap(JobHealth::counts));
    }

    private static <T> Optional<T> tryQuery(Supplier<T> query) {
        try {
            return Optional.of(query.get());
        } catch (DatabaseUnavailableException | PoolExhaustedException _) {
            return Optional.empty();
        }
    }

    static StatusResponse ofElection(Evidence evidence) {
        return new StatusResponse(StatusEvaluator.evaluate(evidence), Optional.empty(), Optional.empty());
    }
}
