package io.incumbent.election.eligibility;

import io.incumbent.election.work.HealthPolicy;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The health check of the work.
 *
 * @param probe a blocking check that returns the problem, if any. Its {@code toString()} says what it checks.
 */
public record HealthCheck(Callable<Optional<String>> probe, HealthPolicy policy) {}
