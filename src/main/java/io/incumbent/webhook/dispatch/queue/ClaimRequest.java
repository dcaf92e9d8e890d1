package io.incumbent.webhook.dispatch.queue;

import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Specifies how many signals a claim may take, and which. A signal is <em>fresh</em> until its first attempt. After
 * that it is a <em>retry</em>, whether it failed, its claim expired, or it was retried manually.
 *
 * @param max the maximum number of signals
 * @param maxRetries the maximum number of retries, from 0 to {@code max}
 * @param retryShare the maximum number of retries while fresh signals are waiting, from 0 to {@code maxRetries}
 * @param newestFirst whether to take the signals that became due most recently, instead of the oldest
 * @param sources the sources whose signals are claimed
 * @param excluded the IDs of signals that must not be claimed, even if they are due
 * @param completions the outcomes to record before claiming
 */
public record ClaimRequest(
        int max,
        int maxRetries,
        int retryShare,
        boolean newestFirst,
        SourceSelection sources,
        Set<UUID> excluded,
        Completions completions) {

    public ClaimRequest {
        if (retryShare < 0 || retryShare > maxRetries || maxRetries > max) {
            throw new IllegalArgumentException(
                    "expected 0 <= share %d <= retries %d <= max %d".formatted(retryShare, maxRetries, max));
        }
    }

    /** Creates a request for signals from all sources. */
    public ClaimRequest(int max, int maxRetries, int retryShare, boolean newestFirst) {
        this(max, maxRetries, retryShare, newestFirst, SourceSelection.ALL, Set.of(), Completions.NONE);
    }

    public ClaimRequest withSources(SourceSelection selection) {
        return new ClaimRequest(max, maxRetries, retryShare, newestFirst, selection, excluded, completions);
    }

    public ClaimRequest excluding(Set<UUID> signals) {
        return new ClaimRequest(max, maxRetries, retryShare, newestFirst, sources, signals, completions);
    }

    /** Returns a copy of this request that first records the given outcomes. */
    public ClaimRequest after(Completions outcomes) {
        return new ClaimRequest(max, maxRetries, retryShare, newestFirst, sources, excluded, outcomes);
    }

    /** Returns this request for no more than {@code count} signals, of which retries get the same share on average. */
    ClaimRequest atMost(int count) {
        if (count >= max) {
            return this;
        }
        int retries = Math.min(maxRetries, count);
        long share = ((long) retryShare * count + ThreadLocalRandom.current().nextInt(max)) / max;
        return new ClaimRequest(
                count, retries, Math.clamp(share, 0, retries), newestFirst, sources, excluded, completions);
    }

    /** Returns the part of this request that remains after the given signals were claimed for it. */
    public ClaimRequest minus(List<ClaimedSignal> claimed) {
        int claimedRetries = ClaimedSignal.countRetries(claimed);
        int remaining = max - claimed.size();
        int remainingRetries = Math.clamp(maxRetries - claimedRetries, 0, remaining);
        int remainingShare = Math.clamp(retryShare - claimedRetries, 0, remainingRetries);
        return new ClaimRequest(
                remaining, remainingRetries, remainingShare, newestFirst, sources, excluded, completions);
    }

    /** Returns a request that is split evenly between retries and fresh signals. */
    public static ClaimRequest of(int max) {
        return new ClaimRequest(max, max, randomlyRoundedHalf(max), /* newestFirst= */ false);
    }

    /** Rounds at random, so that retries and fresh signals have an equal chance when only one slot is free. */
    public static int randomlyRoundedHalf(int max) {
        return max / 2 + (max % 2 == 1 && ThreadLocalRandom.current().nextBoolean() ? 1 : 0);
    }
}
