package io.incumbent.election.protocol;

import static io.incumbent.election.protocol.SampleRoles.*;
import static io.incumbent.election.protocol.SampleRoles.termPaused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Command.AcquireLease;
import io.incumbent.election.protocol.Command.ClaimTerm;
import io.incumbent.election.protocol.Command.Drain;
import io.incumbent.election.protocol.Command.ProbeLease;
import io.incumbent.election.protocol.Command.ReadLease;
import io.incumbent.election.protocol.Command.ReadTerm;
import io.incumbent.election.protocol.Command.ReleaseLease;
import io.incumbent.election.protocol.Command.ReleaseTerm;
import io.incumbent.election.protocol.Command.RenewTerm;
import io.incumbent.election.protocol.Command.Verify;
import io.incumbent.election.protocol.Event.ClockJumped;
import io.incumbent.election.protocol.Event.Drained;
import io.incumbent.election.protocol.Event.HolderMismatch;
import io.incumbent.election.protocol.Event.LeaseReleased;
import io.incumbent.election.protocol.Event.StepDownRequested;
import io.incumbent.election.protocol.Event.StopRequested;
import io.incumbent.election.protocol.Event.TakeoverResult;
import io.incumbent.election.protocol.Event.TermReleased;
import io.incumbent.election.protocol.Event.Tick;
import io.incumbent.election.protocol.Role.Bidding;
import io.incumbent.election.protocol.Role.Claiming;
import io.incumbent.election.protocol.Role.Leader;
import io.incumbent.election.protocol.Role.Standby;
import io.incumbent.election.protocol.Role.SteppingDown;
import io.incumbent.election.protocol.Role.Stopped;
import io.incumbent.election.protocol.Role.Verifying;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Specifies the complete transition table: how each role handles each event, including the events that it ignores. */
class TransitionTableTest {

    private static final HolderMismatch MISMATCH = new HolderMismatch(OUR_BID, Optional.of(HIGHER_TERM_RECORD));

    private static final Leader REDIS_UNRESPONSIVE =
            LEADER.withRenewals(Renewals.GRANTED.withLease(new RenewalState.Failed()));
    private static final Leader POSTGRESQL_UNRESPONSIVE =
            LEADER.withRenewals(Renewals.GRANTED.withTerm(new RenewalState.Failed()));

    private static final StepDownRequested STEP_DOWN =
            new StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty());

    record Transition(Role from, Event event, long now, Class<?> to, List<Class<?>> commands, boolean ignored) {}

    private static final List<Transition> TRANSITIONS = new ArrayList<>();

    static {
        addStandbyTransitions();
        addBiddingTransitions();
        addClaimingTransitions();
        addStoringTransitions();
        addVerifyingTransitions();
        addLeaderTransitions();
        addSteppingDownTransitions();
        addStoppedTransitions();
        addConsentTransitions();
    }

    /** {@link RideThroughTest} covers a leader that rides through. */
    private static void addConsentTransitions() {
        var request = new ConsentRequest(OUR_BID, OUR_RECORD.term(), 1, 1, Duration.ZERO, Duration.ZERO, Duration.ZERO);
        var mailbox = new ConsentMailbox(Optional.of(request), List.of(), Optional.empty());
        for (var role : List.of(STANDBY, BIDDING, CLAIMING, VERIFYING, LEADER, DRAINING, STOPPED)) {
            addIgnoredEvents(
                    role,
                    new Event.MembersPolled(OUR_BID, NOW, List.of()),
                    new Event.RepliesRead(
                            request, NOW, mailbox, new Acknowledgment(OptionalInt.of(0), 0, Duration.ZERO)),
                    new Event.ConsentRequested(),
                    new Event.RequestRead(Optional.of(mailbox)),
                    new Event.StoresAgreed(Term.NONE),
                    new Event.TakeoverTested(NOW, TakeoverResult.POSSIBLE));
            transition(role, new Event.PromiseEnded(), "0s", role.getClass());
        }
    }

    private static void addStandbyTransitions() {
        transition(STANDBY, new Tick(), "3s", Bidding.class, AcquireLease.class);
        transition(STANDBY, new Tick(false), "3s", Bidding.class, ProbeLease.class);
        transition(STANDBY, new StopRequested(), "0s", Stopped.class);
        addIgnoredEvents(
                STANDBY, new Tick(), STEP_DOWN, MISMATCH, verified(OUR_BID, OUR_RECORD), verificationFailed(OUR_BID));
        addIgnoredEvents(COOLING_DOWN, Event.bidNow(), new Tick());
        transition(COOLING_DOWN, new Tick(), "3s", Bidding.class, AcquireLease.class);
        addLateGrantTransitions(STANDBY, OUR_BID);
        addIgnoredCompletions(STANDBY);
        transition(STANDBY, Event.bidNow(), "0s", Standby.class);
        transition(STANDBY, termRead(OUR_BID), "0s", Standby.class);
        addIgnoredEvents(STANDBY, new ClockJumped(), leaseRead(OUR_BID), termReadFailed(OUR_BID));
    }

    private static void addBiddingTransitions() {
        transition(BIDDING, new Tick(), "1s", SteppingDown.class, ReleaseLease.class);
        transition(BIDDING, leaseGranted(OUR_BID, NOW, 6), "0s", Claiming.class, ClaimTerm.class);
        transition(BIDDING, leaseGranted(OUR_BID, NOW, 6), "9s", SteppingDown.class, ReleaseLease.class);
        transition(BIDDING, leaseRejected(OUR_BID), "0s", Standby.class, ReadTerm.class);
        transition(BIDDING, leaseReserved(OUR_BID, "2s"), "0s", Standby.class, Command.ReadTerm.class);
        transition(BIDDING, termRead(OUR_BID), "0s", Bidding.class);
        addIgnoredEvents(BIDDING, leaseRead(OUR_BID), termReadFailed(OUR_BID));
        transition(BIDDING, Event.bidNow(), "0s", Bidding.class);
        transition(BIDDING, leaseFailed(OUR_BID), "0s", SteppingDown.class, ReleaseLease.class);
        addIgnoredEvents(
                BIDDING, termGranted(OUR_BID, NOW), termRejected(OUR_BID, "5s"), verified(OUR_BID, OUR_RECORD));
        addCommonCandidateTransitions(BIDDING, ReleaseLease.class);
    }

    private static void addClaimingTransitions() {
        transition(CLAIMING, new Tick(), "1s", SteppingDown.class, ReleaseTerm.class);
        transition(CLAIMING, termGranted(OUR_BID, NOW), "0s", Verifying.class, AcquireLease.class, Verify.class);
        transition(CLAIMING, termGranted(OUR_BID, NOW), "9s", SteppingDown.class, ReleaseTerm.class);
        transition(CLAIMING, termRejected(OUR_BID, "5s"), "0s", SteppingDown.class, ReleaseTerm.class);
        transition(CLAIMING, termRejected(OUR_BID, "1s"), "0s", Claiming.class);
        transition(CLAIMING, termReserved(OUR_BID, "2s"), "0s", Claiming.class);
        transition(CLAIMING, termCordoned(OUR_BID), "0s", SteppingDown.class, ReleaseTerm.class);
        transition(CLAIMING, termPaused(OUR_BID), "0s", SteppingDown.class, ReleaseTerm.class);
        transition(CLAIMING, termFailed(OUR_BID), "0s", SteppingDown.class, ReleaseTerm.class);
        transition(RETRYING_CLAIM, new Tick(), "0.5s", Claiming.class, ClaimTerm.class);
        transition(RETRYING_CLAIM, new Tick(), "9s", SteppingDown.class, ReleaseTerm.class);
        addIgnoredEvents(RETRYING_CLAIM, new Tick());
        addIgnoredEvents(
                CLAIMING,
                leaseGranted(OUR_BID, NOW, 6),
                leaseRejected(OUR_BID),
                leaseFailed(OUR_BID),
                verified(OUR_BID, OUR_RECORD));
        addIgnoredEvents(CLAIMING, Event.bidNow(), leaseRead(OUR_BID), termRead(OUR_BID));
        addCommonCandidateTransitions(CLAIMING, ReleaseTerm.class);
    }

    private static void addStoringTransitions() {
        transition(STORING, new Tick(), "1s", SteppingDown.class, ReleaseTerm.class);
        transition(CLAIMED, leaseGranted(OUR_BID, NOW, 7), "0s", Verifying.class);
        transition(STORING, leaseGranted(OUR_BID, NOW, 7), "0s", Leader.class);
        transition(STORING, leaseRejected(OUR_BID), "0s", SteppingDown.class, ReleaseTerm.class);
        transition(STORING, leaseFailed(OUR_BID), "0s", SteppingDown.class, ReleaseTerm.class);
        addIgnoredEvents(
                STORING,
                leaseGranted(OUR_BID, NOW, 6),
                termGranted(OUR_BID, NOW),
                termRejected(OUR_BID, "5s"),
                verified(OUR_BID, OUR_RECORD));
        addIgnoredEvents(STORING, Event.bidNow(), leaseRead(OUR_BID), termRead(OUR_BID), leaseReserved(OUR_BID, "2s"));
        addCommonCandidateTransitions(STORING, ReleaseTerm.class);
    }

    private static void addVerifyingTransitions() {
        transition(VERIFYING, new Tick(), "1s", SteppingDown.class, ReleaseTerm.class);
        transition(CLAIMED, verified(OUR_BID, OUR_RECORD), "0s", Verifying.class);
        transition(VERIFYING, verified(OUR_BID, OUR_RECORD), "0s", Leader.class);
        transition(VERIFYING, verified(OUR_BID, OUR_RECORD), "9s", SteppingDown.class, ReleaseTerm.class);
        transition(VERIFYING, verified(OUR_BID, HIGHER_TERM_RECORD), "0s", Verifying.class);
        transition(VERIFYING, verified(OUR_BID, HIGHER_TERM_RECORD), "0.1s", SteppingDown.class, ReleaseTerm.class);
        transition(VERIFYING, verificationFailed(OUR_BID), "0s", SteppingDown.class, ReleaseTerm.class);
        transition(RETRYING_VERIFICATION, new Tick(), "0.01s", Verifying.class, Verify.class);
        addIgnoredEvents(RETRYING_VERIFICATION, new Tick());
        addIgnoredEvents(
                VERIFYING,
                leaseGranted(OUR_BID, NOW, 7),
                leaseRejected(OUR_BID),
                termGranted(OUR_BID, NOW),
                termRejected(OUR_BID, "5s"));
        addIgnoredEvents(VERIFYING, Event.bidNow(), leaseRead(OUR_BID), termRead(OUR_BID));
        addCommonCandidateTransitions(VERIFYING, ReleaseTerm.class);
    }

    private static void addLeaderTransitions() {
        transition(LEADER, new Tick(), "3s", Leader.class, AcquireLease.class, RenewTerm.class);
        transition(LEADER, leaseGranted(OUR_BID, NOW, 7), "0s", Leader.class);
        transition(LEADER, leaseRejected(OUR_BID), "0s", Leader.class);
        transition(
                LEADER,
                leaseRejected(OUR_BID, new LeaseHolder(OTHER_BID, Optional.of(HIGHER_TERM_RECORD)), 8),
                "0s",
                SteppingDown.class,
                Drain.class);
        transition(LEADER, leaseFailed(OUR_BID), "0s", Leader.class);
        transition(LEADER, termGranted(OUR_BID, NOW), "0s", Leader.class);
        transition(LEADER, termRejected(OUR_BID, "5s"), "0s", SteppingDown.class, Drain.class);
        transition(LEADER, termFailed(OUR_BID), "0s", Leader.class);
        transition(LEADER, MISMATCH, "0s", SteppingDown.class, Drain.class);
        transition(LEADER, STEP_DOWN, "0s", SteppingDown.class, Drain.class);
        transition(LEADER, new StopRequested(), "0s", SteppingDown.class, Drain.class);
        addIgnoredEvents(
                LEADER,
                new Tick(),
                Event.bidNow(),
                new HolderMismatch(OLD_BID, Optional.of(HIGHER_TERM_RECORD)),
                verified(OUR_BID, HIGHER_TERM_RECORD),
                verificationFailed(OUR_BID));
        addIgnoredEvents(
                LEADER,
                leaseGranted(OUR_BID, NOW, 6),
                leaseRead(OUR_BID),
                termRead(OUR_BID),
                leaseRead(OLD_BID),
                termRead(OLD_BID));
        addIgnoredEvents(
                LEADER,
                leaseReserved(OUR_BID, "2s"),
                termReserved(OUR_BID, "2s"),
                termCordoned(OUR_BID),
                termPaused(OUR_BID));
        transition(LEADER, leaseReadFailed(OUR_BID), "0s", Leader.class);
        transition(LEADER, termReadFailed(OUR_BID), "0s", Leader.class);
        transition(LEADER, new ClockJumped(), "0s", Leader.class);
        transition(REDIS_UNRESPONSIVE, new Tick(), "3s", Leader.class, AcquireLease.class);
        transition(REDIS_UNRESPONSIVE, new Tick(), "9s", Leader.class, ReadLease.class);
        transition(POSTGRESQL_UNRESPONSIVE, new Tick(), "9s", Leader.class, ReadTerm.class);
        transition(REDIS_UNRESPONSIVE, leaseRead(OUR_BID), "9s", Leader.class);
        transition(POSTGRESQL_UNRESPONSIVE, termRead(OUR_BID), "9s", Leader.class);
        addLateGrantTransitions(LEADER, OLD_BID);
        addIgnoredCompletions(LEADER);
    }

    private static void addSteppingDownTransitions() {
        transition(DRAINING, new Drained(OUR_BID), "0s", SteppingDown.class, ReleaseTerm.class);
        transition(DRAINING, new Tick(), "2s", SteppingDown.class, ReleaseTerm.class);
        transition(RELEASING_TERM, new TermReleased(OUR_BID), "0s", SteppingDown.class, ReleaseLease.class);
        transition(RELEASING_TERM, new Tick(), "2s", SteppingDown.class, ReleaseLease.class);
        transition(RELEASING_LEASE, new LeaseReleased(OUR_BID), "0s", Standby.class);
        transition(RELEASING_LEASE, new Tick(), "2s", Standby.class);
        transition(STOPPING, new LeaseReleased(OUR_BID), "0s", Stopped.class);
        transition(STOPPING, new Tick(), "2s", Stopped.class);
        transition(DRAINING, new StopRequested(), "0s", SteppingDown.class);
        addIgnoredEvents(DRAINING, new TermReleased(OUR_BID), new LeaseReleased(OUR_BID), new Drained(OLD_BID));
        addIgnoredEvents(RELEASING_TERM, new Drained(OUR_BID), new LeaseReleased(OUR_BID), new TermReleased(OLD_BID));
        addIgnoredEvents(RELEASING_LEASE, new Drained(OUR_BID), new TermReleased(OUR_BID), new LeaseReleased(OLD_BID));
        addIgnoredEvents(DRAINING, leaseGranted(OUR_BID, NOW, 7), termGranted(OUR_BID, NOW));
        addIgnoredEvents(RELEASING_TERM, leaseGranted(OUR_BID, NOW, 7));
        transition(RELEASING_TERM, termGranted(OUR_BID, NOW), "0s", SteppingDown.class, ReleaseTerm.class);
        transition(RELEASING_LEASE, leaseGranted(OUR_BID, NOW, 7), "0s", SteppingDown.class, ReleaseLease.class);
        for (var role : List.of(DRAINING, RELEASING_TERM, RELEASING_LEASE)) {
            addLateGrantTransitions(role, OLD_BID);
            addIgnoredEvents(role, new ClockJumped(), leaseRead(OUR_BID), termRead(OUR_BID));
            addIgnoredEvents(
                    role,
                    new Tick(),
                    Event.bidNow(),
                    STEP_DOWN,
                    MISMATCH,
                    verified(OUR_BID, OUR_RECORD),
                    verificationFailed(OUR_BID));
        }
    }

    private static void addStoppedTransitions() {
        addIgnoredEvents(STOPPED, new Tick(), Event.bidNow(), STEP_DOWN, new StopRequested(), MISMATCH);
        addIgnoredEvents(
                STOPPED,
                verified(OUR_BID, OUR_RECORD),
                verificationFailed(OUR_BID),
                leaseRead(OUR_BID),
                termRead(OUR_BID),
                new ClockJumped());
        addLateGrantTransitions(STOPPED, OUR_BID);
        addIgnoredCompletions(STOPPED);
    }

    private static void addCommonCandidateTransitions(Role role, Class<?> firstRelease) {
        transition(role, STEP_DOWN, "0s", SteppingDown.class, firstRelease);
        transition(role, new StopRequested(), "0s", SteppingDown.class, firstRelease);
        transition(role, new ClockJumped(), "0s", SteppingDown.class, firstRelease);
        addIgnoredEvents(role, new Tick(), MISMATCH);
        addLateGrantTransitions(role, OLD_BID);
        addIgnoredCompletions(role);
    }

    private static void addLateGrantTransitions(Role role, Bid bid) {
        transition(role, leaseGranted(bid, NOW, 6), "0s", role.getClass(), ReleaseLease.class);
        transition(role, termGranted(bid, NOW), "0s", role.getClass(), ReleaseTerm.class);
        addIgnoredEvents(role, leaseRejected(bid), leaseFailed(bid), termRejected(bid, "5s"), termFailed(bid));
    }

    private static void addIgnoredCompletions(Role role) {
        addIgnoredEvents(role, new Drained(OUR_BID), new TermReleased(OUR_BID), new LeaseReleased(OUR_BID));
    }

    private static void addIgnoredEvents(Role role, Event... events) {
        for (var event : events) {
            TRANSITIONS.add(new Transition(role, event, NOW, role.getClass(), List.of(), true));
        }
    }

    private static void transition(Role from, Event event, String at, Class<?> to, Class<?>... commands) {
        TRANSITIONS.add(new Transition(from, event, after(at), to, List.of(commands), false));
    }

    static Stream<Arguments> transitions() {
        return TRANSITIONS.stream().map(entry -> argumentSet(entry.from + " on " + entry.event, entry));
    }

    @ParameterizedTest
    @MethodSource("transitions")
    void transitionMatchesTable(Transition expected) {
        var step = ELECTION.next(expected.from, expected.event, expected.now);

        assertThat(step.role()).isInstanceOf(expected.to);
        assertThat(step.commands().stream().<Class<?>>map(Object::getClass).toList())
                .isEqualTo(expected.commands);
        assertThat(step.role().bid().instance()).isEqualTo(OUR_BID.instance());
        if (expected.ignored) {
            assertThat(step.role()).isEqualTo(expected.from);
        }
    }

    @Test
    void tableCoversEveryRoleAndEvent() {
        Set<List<Class<?>>> allPairs = new HashSet<>();
        for (var role : concreteTypes(Role.class)) {
            for (var event : concreteTypes(Event.class)) {
                allPairs.add(List.of(role, event));
            }
        }

        Set<List<Class<?>>> coveredPairs = new HashSet<>();
        TRANSITIONS.forEach(entry -> coveredPairs.add(List.of(entry.from.getClass(), entry.event.getClass())));

        assertThat(coveredPairs).isEqualTo(allPairs).hasSizeGreaterThan(80);
    }

    private static Set<Class<?>> concreteTypes(Class<?> sealed) {
        var found = new HashSet<Class<?>>();
        for (var permitted : sealed.getPermittedSubclasses()) {
            if (permitted.isSealed()) {
                found.addAll(concreteTypes(permitted));
            } else {
                found.add(permitted);
            }
        }
        return found;
    }
}
