package io.incumbent.election.protocol;

import static io.incumbent.election.protocol.SampleRoles.NOW;
import static io.incumbent.election.protocol.SampleRoles.OUR_BID;
import static io.incumbent.election.protocol.SampleRoles.after;
import static io.incumbent.election.protocol.SampleRoles.deadlineIn;
import static io.incumbent.election.protocol.SampleRoles.duration;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.protocol.Event.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the rules of the leader whose effects the simulation does not isolate. The validity period ends at 9 s. */
class RideThroughTest {

    private final Election election =
            new Election(SampleRoles.TIMING.withDatabaseRideThrough(duration("300s")), new SplittableRandom(1));
    private final List<Command> commands = new ArrayList<>();
    private Role.Leader leader = SampleRoles.LEADER;
    private Acknowledgment acknowledgment = new Acknowledgment(OptionalInt.of(0), 0, Duration.ZERO);

    @Test
    void consentExtendsValidityFromLeaseRenewal() {
        poll();
        failRenewal();
        consent("8s");

        assertThat(leader.trustedUntil()).isEqualTo(deadlineIn("12s"));
    }

    @Test
    void consentDoesNotCountWhileNumberOfReplicasIsUnknown() {
        acknowledgment = new Acknowledgment(OptionalInt.empty(), 2, duration("8s"));
        poll();
        failRenewal();
        consent("5s");

        assertThat(leader.trustedUntil()).isEqualTo(deadlineIn("9s"));
    }

    @Test
    void consentDoesNotReviveExpiredValidity() {
        poll();
        failRenewal();
        consent("9s");

        assertThat(leader.trustedUntil()).isEqualTo(deadlineIn("9s"));
    }

    @Test
    void consentDoesNotOutweighRejectedLease() {
        poll();
        failRenewal();
        apply(SampleRoles.leaseRejected(OUR_BID), "5s");
        consent("5s");

        assertThat(leader.trustedUntil()).isEqualTo(deadlineIn("9s"));
    }

    @Test
    void requestsNoConsentBeforeFirstPoll() {
        failRenewal();

        assertThat(commands).isEmpty();
    }

    @Test
    void doesNotRenewLeaseWhileConsentIsMissing() {
        poll();
        failRenewal();
        apply(SampleRoles.termRead(OUR_BID), "5s");
        apply(new Event.Tick(), "8s");

        assertThat(commands)
                .hasAtLeastOneElementOfType(Command.RenewTerm.class)
                .doesNotHaveAnyElementsOfTypes(Command.AcquireLease.class);
    }

    /** The lease was renewed at 3 s, so it can block the standbys until 14 s. Each of them bids within 4 s more. */
    @Test
    void vetoedLeaderDoesNotRenewFreeTermWhileItsLeaseMayBlockTheStandbys() {
        poll();
        failRenewal();
        reply(new ConsentReply.Veto("standby", OUR_BID, request().firstNumber()), "4.1s");
        apply(new Event.TermRead(OUR_BID, ReadResponse.HELD), "4.2s");

        readFreeTermAndTick("13s", "14s");
        assertThat(commands).doesNotHaveAnyElementsOfTypes(Command.RenewTerm.class);

        readFreeTermAndTick("18s", "19s");
        assertThat(commands).hasAtLeastOneElementOfType(Command.RenewTerm.class);
    }

    private void readFreeTermAndTick(String readTime, String tickTime) {
        apply(new Event.TermRead(OUR_BID, ReadResponse.FREE), readTime);
        apply(new Event.Tick(), tickTime);
    }

    private void poll() {
        apply(new Event.MembersPolled(OUR_BID, NOW, List.of(new Member("standby", "1", duration("20s"), false))), "0s");
    }

    private void failRenewal() {
        apply(SampleRoles.leaseGranted(OUR_BID, after("3s"), 7), "3.1s");
        apply(new Event.TermResponded(OUR_BID, after("3s"), new TermResponse.Failed()), "4s");
    }

    private ConsentRequest request() {
        return ((Command.RequestConsent) commands.getFirst()).request();
    }

    private void consent(String time) {
        reply(new ConsentReply.Consent("standby", OUR_BID, request().number()), time);
    }

    private void reply(ConsentReply reply, String time) {
        var request = request();
        apply(
                new Event.RepliesRead(
                        request,
                        after(time),
                        new ConsentMailbox(Optional.of(request), List.of(reply), Optional.empty()),
                        acknowledgment),
                time);
    }

    private void apply(Event event, String time) {
        var step = election.next(leader, event, after(time));
        leader = (Role.Leader) step.role();
        commands.addAll(step.commands());
    }
}
