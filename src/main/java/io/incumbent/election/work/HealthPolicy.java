package io.incumbent.election.work;

import java.time.Duration;

/**
 * How the health of the work is checked.
 *
 * @param failureThreshold how many checks in a row must fail before the work is unhealthy
 * @param checksProgram true for a program, which is checked while it runs on the leader. False for an application that
 *     also runs on standbys, and is therefore checked all the time.
 * @param startTimeout how long a program may take to pass its first check. It does not apply to an application.
 */
public record HealthPolicy(Duration interval, int failureThreshold, boolean checksProgram, Duration startTimeout) {}
