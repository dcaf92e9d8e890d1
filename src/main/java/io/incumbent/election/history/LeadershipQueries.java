package io.incumbent.election.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.incumbent.election.Term;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Queries the leadership history and the instances of this election group. Every method throws
 * {@link DatabaseUnavailableException} if the database does not respond.
 */
public interface LeadershipQueries {

    /**
     * The {@link Entry#kind} of a period without a leader. A gap occurs between two terms, or within a term that
     * expired and was later renewed. All other entries have the kind {@code leadership}.
     */
    String GAP = "gap";

    /** Returns the most recent entries that match the filter, newest first. */
    List<Entry> history(Filter filter, int limit);

    /** Returns the latest term before the given one. Gaps may precede it in the history, so 100 entries are read. */
    default Optional<Entry> termBefore(Term term) {
        var position = Optional.of(new Position(term.number(), Optional.empty()));
        var earlier = new Filter(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), position);
        return history(earlier, 100).stream()
                .filter(entry -> !entry.kind().equals(GAP))
                .findFirst();
    }

    /** Returns the most recent runs of the group's job, up to and including the given term, newest first. */
    List<JobRun> runs(long lastTerm, int limit);

    /** Reads the latest term from the primary. Returns empty if no term has ever been issued. */
    Optional<LatestTerm> latestTerm();

    /** Reads the latest term and all registered instances. */
    GroupSnapshot snapshot();

    /** Returns the process ID of a backend that blocks the next claim, if the snapshot has no leader. */
    Optional<Integer> claimBlocker(GroupSnapshot snapshot);

    /** Reads the state and the latest failures of the work. */
    WorkSnapshot work();

    /** Reads the record of the group's job, if it has one. */
    Optional<JobRecord> job();

    /**
     * The latest term at the time of the query.
     *
     * @param instance the instance that the term was issued to
     * @param released whether the term has ended permanently, even though there is no newer one yet
     * @param trustedFor the longest time that the holder may still act without a renewal, or zero if the term has
     *     expired
     */
    record LatestTerm(long term, String instance, boolean released, Duration trustedFor) {}

    /**
     * Selects history entries. An empty component matches everything.
     *
     * @param instance matches this instance's terms, and the gaps during and immediately after them
     * @param reason matches the reason that a term ended, or the cause of a gap
     * @param from matches entries that had not ended by this time
     * @param to matches entries that began before this time
     * @param after the last entry of the previous page
     */
    record Filter(
            Optional<String> instance,
            Optional<String> reason,
            Optional<Instant> from,
            Optional<Instant> to,
            Optional<Position> after) {

        public static final Filter NONE =
                new Filter(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * The sort key of an entry. Entries are ordered by term. Within a term, gaps sort as newer than the leadership
     * entry.
     *
     * @param gapFrom the start of the gap, or empty for a leadership entry
     */
    record Position(long term, Optional<Instant> gapFrom) {

        public static Position of(Entry entry) {
            return new Position(entry.term(), entry.kind().equals(GAP) ? Optional.of(entry.from()) : Optional.empty());
        }
    }

    /**
     * A period of leadership, or a gap without a leader. This record is serialized directly in HTTP responses.
     *
     * @param lostDetail additional information about why the term ended, such as the exit code of the program
     * @param releaseReason for a gap that began when the leader released a term that had not expired, the reason for
     *     the release
     * @param run the run of a job that started in this term
     * @param idle whether this is a gap between the runs of a job, which is not an outage
     * @param workOverran whether the work did not stop within its time limit at the end of this term
     */
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record Entry(
            String kind,
            long term,
            String instance,
            String hostname,
            Instant from,
            @Nullable Instant to,
            double seconds,
            @JsonProperty("whyGained") @Nullable String gainedReason,
            @JsonProperty("whyLost") @Nullable String lostReason,
            @Nullable String cause,
            @Nullable String causeDetail,
            @Nullable String seenBy,
            @Nullable Instant lastRenewed,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String lostDetail,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String releaseReason,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            JobRun run,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean idle,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean workOverran) {

        /** Returns this gap as an outage with the given cause. */
        public Entry asOutage(@Nullable String newCause) {
            return new Entry(
                    kind,
                    term,
                    instance,
                    hostname,
                    from,
                    to,
                    seconds,
                    gainedReason,
                    lostReason,
                    newCause,
                    causeDetail,
                    seenBy,
                    lastRenewed,
                    lostDetail,
                    releaseReason,
                    run,
                    false,
                    workOverran);
        }
    }
}
