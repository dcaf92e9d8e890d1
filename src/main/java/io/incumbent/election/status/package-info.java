/**
 * The status of an election group: its overall state, the role of each instance, and its outages. The HTTP API, the
 * CLI, the web UI and the metrics all report what this package computes.
 *
 * <p>Start with {@link io.incumbent.election.status.StatusEvaluator}, which is a pure function of the {@link
 * io.incumbent.election.status.Evidence}. Only {@link io.incumbent.election.status.StatusReader} performs I/O.
 *
 * <p>To report something new, return another {@link io.incumbent.election.status.Finding} from the class for its topic.
 * The state, the headline, the runbook and the problems all follow from the list of findings.
 */
package io.incumbent.election.status;
