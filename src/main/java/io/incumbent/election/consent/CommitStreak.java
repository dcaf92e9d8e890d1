package io.incumbent.election.consent;

import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * How long a standby's durable commits have succeeded while the leader was asking for consent.
 *
 * @param since when the first commit of the streak was confirmed
 * @param length the time from then until the latest successful commit was sent
 * @param nextTestAt when to test the next commit
 */
record CommitStreak(Optional<Long> since, Duration length, Deadline nextTestAt) {

    static CommitStreak none(long now) {
        return new CommitStreak(Optional.empty(), Duration.ZERO, new Deadline(now));
    }

    CommitStreak broken() {
        return new CommitStreak(Optional.empty(), Duration.ZERO, nextTestAt);
    }

    CommitStreak extended(long sentAt, long now) {
        long start = since.orElse(now);
        return new CommitStreak(Optional.of(start), Duration.ofNanos(sentAt - start), nextTestAt);
    }

    CommitStreak withNextTestAt(Deadline at) {
        return new CommitStreak(since, length, at);
    }

    /** Two renew intervals give the leader time to reconnect after an outage that affected every instance. */
    boolean justifiesVetoOf(ConsentRequest request) {
        return length.compareTo(request.renewInterval().multipliedBy(2)) >= 0;
    }
}
