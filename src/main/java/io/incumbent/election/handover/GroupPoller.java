package io.incumbent.election.handover;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.NotificationListener;
import io.incumbent.election.loop.PeriodicTask;
import io.incumbent.election.loop.PollListener;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Polls PostgreSQL for operator commands and the state of the other instances. It polls once per renew interval,
 * immediately after a notification about a command, and continually while a handover message is overdue.
 */
public final class GroupPoller implements PeriodicTask, NotificationListener {

    /** Limits the polling rate, because a process that resumes after a pause may receive many notifications at once. */
    private static final Duration MIN_POLL_INTERVAL = HandoverMachine.RESEND_INTERVAL;

    /** The time allowed for a former leader to save the failure of its work. See {@link #rankRefresh}. */
    private static final Duration FIRST_RANK_DELAY = Duration.ofMillis(150);

    /** The time allowed for a former leader to become a standby again if its application restarts. */
    private static final Duration SECOND_RANK_DELAY = Duration.ofMillis(1_500);

    private final InstanceIdentity identity;
    private final Timing timing;
    private final Ticker ticker;
    private final Consumer<Event> inbox;
    private final ElectionStores stores;
    private final Handover handover;
    private final CommandHandler commands;
    private final List<PollListener> listeners;

    private volatile Peers peers = Peers.NONE;
    private volatile Deadline nextPoll; // The regular poll, or one that was requested.
    private volatile Deadline notBefore; // Enforces MIN_POLL_INTERVAL.

    /** The times of additional polls, in ascending order. Only the election thread uses them. */
    private final List<Deadline> extraPolls = new ArrayList<>();

    private Term latestLeaderTerm = Term.NONE;
    private long lastSentPoll;
    private long lastAppliedPoll;

    /** Creates a poller whose first poll is due immediately. */
    public GroupPoller(
            InstanceIdentity identity,
            Timing timing,
            Ticker ticker,
            Consumer<Event> inbox,
            ElectionStores stores,
            Handover handover,
            CommandHandler commands,
            List<PollListener> listeners) {
        this.identity = identity;
        this.timing = timing;
        this.ticker = ticker;
        this.inbox = inbox;
        this.stores = stores;
        this.handover = handover;
        this.commands = commands;
        this.listeners = listeners;
        this.nextPoll = new Deadline(ticker.nanos());
        this.notBefore = nextPoll;
    }

    /** Makes all instances, including this one, poll immediately. */
    public void notifyAllInstances() {
        stores.publish(new Notification.CommandIssued());
        requestPoll();
    }

    @Override
    public void onNotification(Notification notification) {
        if (notification instanceof Notification.CommandIssued) {
            requestPoll();
        }
    }

    /**
     * Returns a listener that makes a new leader send its next poll early. The leader needs the consent of the other
     * instances to ride through a PostgreSQL outage, so it must first read the list of instances.
     */
    public TransitionListener memberRefresh() {
        return (before, _, step, now) -> {
            if (step.role() instanceof Role.Leader && !(before instanceof Role.Leader)) {
                replaceExtraPolls(List.of(new Deadline(now)));
            }
        };
    }

    /**
     * Returns a listener that polls after each change of leader if the work of any instance has failed recently.
     * Failing work can end a term before the next regular poll, and the election that follows needs the current ranks.
     */
    public TransitionListener rankRefresh(Eligibility eligibility) {
        return (_, _, step, now) -> {
            var term = step.role().knownLeader(now).map(LeaderRecord::term).orElse(latestLeaderTerm);
            if (!term.equals(latestLeaderTerm) && anyInstanceHasFailures(eligibility)) {
                replaceExtraPolls(
                        List.of(Deadline.after(FIRST_RANK_DELAY, now), Deadline.after(SECOND_RANK_DELAY, now)));
            }
            latestLeaderTerm = term;
        };
    }

    private boolean anyInstanceHasFailures(Eligibility eligibility) {
        return eligibility.backoff().failures().count() > 0
                || peers.standbys().values().stream()
                        .anyMatch(rank -> rank.failures().count() > 0);
    }

    private void replaceExtraPolls(List<Deadline> times) {
        extraPolls.clear();
        extraPolls.addAll(times);
    }

    private void requestPoll() {
        nextPoll = new Deadline(ticker.nanos()).later(notBefore);
        inbox.accept(new Event.Tick());
    }

    @Override
    public Deadline dueAt() {
        var scheduled = extraPolls.isEmpty()
                ? nextPoll
                : extraPolls.getFirst().later(notBefore).earlier(nextPoll);
        return handover.notificationOverdueAt()
                .map(from -> from.later(notBefore).earlier(scheduled))
                .orElse(scheduled);
    }

    @Override
    public void run(Role role, long now) {
        nextPoll = Deadline.after(timing.renewInterval(), now);
        notBefore = Deadline.after(MIN_POLL_INTERVAL, now);
        extraPolls.removeIf(at -> at.hasPassed(now));
        long number = ++lastSentPoll;
        var rejected = commands.rejected();
        var nominee = handover.awaitedSuccessor();
        stores.submit(
                CallKind.TERM_READ,
                () -> stores.terms().poll(rejected, nominee),
                response -> response.ifPresent(poll -> apply(poll, number, role, now)));
    }

    /**
     * Applies the result of a poll, unless the result of a later poll has already been applied. Responses can arrive
     * out of order, and an outdated one could undo a cordon, a cooldown or a pause.
     */
    private synchronized void apply(Poll poll, long number, Role role, long sentAt) {
        if (number < lastAppliedPoll) {
            return;
        }
        lastAppliedPoll = number;
        peers = poll.peers();
        commands.apply(poll, role, sentAt, this::requestPoll);
        listeners.forEach(listener -> listener.onPoll(poll, role, sentAt));
        if (role instanceof Role.Leader) {
            poll.membership().ifPresent(it -> inbox.accept(new Event.MembersPolled(role.bid(), sentAt, it.members())));
        }
        // Handover messages are also stored in PostgreSQL, in case their notification is lost.
        var stored = poll.peers().handoverMessage().flatMap(Notification::parse);
        if (stored.isPresent() && stored.get() instanceof HandoverMessage message) {
            handover.onNotification(message);
            if (message.isRequest() && message.successor().equals(identity.instance())) {
                requestPoll(); // Notifications may be getting lost, so poll for the leader's next request too.
            }
        }
        if (poll.peers().reservedForSelf()) {
            inbox.accept(new Event.ReleaseNotified(/* isSuccessor= */ true));
        }
    }
}
