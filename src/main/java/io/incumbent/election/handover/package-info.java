/**
 * Transfers leadership gracefully from a running leader to a standby. Start with
 * {@link io.incumbent.election.handover.Handover}, which describes the protocol. All decisions are
 * made by {@link io.incumbent.election.handover.HandoverMachine}, a pure state machine that moves through the phases in
 * {@link io.incumbent.election.handover.Phase}. {@link io.incumbent.election.handover.Search} chooses the successor,
 * {@link io.incumbent.election.handover.Nominee} is the successor's side, and
 * {@link io.incumbent.election.handover.StepDownRequest} describes why and how the leader steps down.
 *
 * <p>{@link io.incumbent.election.handover.GroupPoller} reads operator commands and the state of the other instances.
 * {@link io.incumbent.election.handover.CommandHandler}, {@link io.incumbent.election.handover.Failback} and
 * {@link io.incumbent.election.handover.FailingLeader} start the handovers that a leader can abandon.
 */
package io.incumbent.election.handover;
