package io.incumbent.election.handover;

import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.Poll.ActiveCommands.StepDown;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Applies the operator commands that {@link GroupPoller} reads.
 *
 * <p>Maintenance mode and cordons are enforced by the claim statement, which reads their current state from PostgreSQL.
 * The cached values only keep this instance from futile actions, such as a bid despite a cordon.
 */
public final class CommandHandler {

    private static final Log LOG = Log.of(CommandHandler.class);

    private final Eligibility eligibility;
    private final Consumer<Event> inbox;
    private final ElectionStores stores;
    private final Handover handover;

    /** The IDs of the step-down commands started in {@link #term}. Each poll lists a command again until it ends. */
    private final Set<Long> started = new HashSet<>();

    /** The reasons for the rejected commands of {@link #term}, by ID. PostgreSQL may not have recorded them yet. */
    private final Map<Long, String> rejections = new ConcurrentHashMap<>();

    /** The term of the latest step-down command. */
    private Term term = Term.NONE;

    public CommandHandler(Eligibility eligibility, Consumer<Event> inbox, ElectionStores stores, Handover handover) {
        this.eligibility = eligibility;
        this.inbox = inbox;
        this.stores = stores;
        this.handover = handover;
    }

    public Optional<ActiveCommands.Pause> pause() {
        return eligibility.current().pause();
    }

    /** Returns the IDs of the rejected step-down commands, which the poll ignores when it computes the cooldown. */
    Set<Long> rejected() {
        return Set.copyOf(rejections.keySet());
    }

    /**
     * Applies the result of a poll. Calls must not overlap.
     *
     * @param role the role of this instance when the query was sent
     * @param sentAt when the query was sent. The cooldown starts at this time, so a slow response does not extend it.
     * @param pollAgain requests another poll soon
     */
    void apply(Poll poll, Role role, long sentAt, Runnable pollAgain) {
        var commands = poll.commands();
        eligibility.setAwaitingSuccessor(poll.peers().awaitingSuccessor());
        eligibility.report(Eligibility.Source.OPERATOR, ineligibility(commands, sentAt));
        applyPause(commands.pause());
        if (role instanceof Role.Leader) {
            commands.stepDowns().forEach(command -> execute(command, pollAgain));
        } else if (role instanceof Role.Candidate && !commands.stepDowns().isEmpty()) {
            // The command may be for a term that this instance has claimed and is still verifying. Retry as the leader.
            pollAgain.run();
        }
    }

    private static Optional<Ineligibility> ineligibility(ActiveCommands commands, long sentAt) {
        if (commands.cordoned()) {
            return Optional.of(new Ineligibility.Cordoned());
        }
        return commands.cooldown().isPositive()
                ? Optional.of(new Ineligibility.Cooldown(Deadline.after(commands.cooldown(), sentAt)))
                : Optional.empty();
    }

    private void applyPause(Optional<ActiveCommands.Pause> current) {
        var before = pause();
        eligibility.setPause(current);
        if (before.isEmpty() && current.isPresent()) {
            LOG.warn(LogMessage.of("automatic failover paused (maintenance mode). If the leader crashes, there"
                            + " will be no leader until an operator resumes failover.")
                    .withQuoted("reason", current.get().reason().orElse("")));
        } else if (before.isPresent() && current.isEmpty()) {
            LOG.info("automatic failover resumed");
            inbox.accept(Event.bidNow()); // There may be no leader.
        }
    }

    private void execute(StepDown command, Runnable pollAgain) {
        if (!command.term().equals(term)) {
            term = command.term();
            started.clear();
            rejections.clear();
        }
        long id = command.commandId();
        var rejection = rejections.get(id);
        if (rejection != null) {
            storeRejection(id, rejection, () -> {}); // The poll still lists the command, so retry the write.
        } else if (started.add(id)) {
            if (command.expired()) {
                reject(id, "the command expired before the leader received it", pollAgain);
            } else {
                handover.stepDown(
                        StepDownRequest.fromCommand(command),
                        reply -> reply.failure().ifPresentOrElse(reason -> reject(id, reason, pollAgain), pollAgain));
            }
        }
    }

    private void reject(long id, String reason, Runnable pollAgain) {
        LOG.warn("cannot step down as requested by an operator: " + reason);
        rejections.put(id, reason);
        storeRejection(id, reason, pollAgain);
    }

    private void storeRejection(long id, String reason, Runnable afterward) {
        stores.attempt(CallKind.TERM, () -> stores.terms().rejectCommand(id, reason), _ -> afterward.run());
    }
}
