package io.incumbent.election.routing;

import static io.incumbent.platform.kubernetes.Resource.ENDPOINT_SLICES;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.ApiServer;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Makes the leader the only endpoint of a Service, using one EndpointSlice per address family.
 *
 * <p>Every update is conditional on the resource version that was read, and a slice from a higher term is replaced only
 * if PostgreSQL confirms this instance's term. A former leader that resumes after a pause therefore cannot take the
 * routing back.
 */
final class EndpointSliceWriter implements RoutingWriter {

    private static final Log LOG = Log.of(EndpointSliceWriter.class);

    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(3);

    private final ApiServer api;
    private final Leadership leadership;
    private final List<LeaderSlice> slices;
    private final boolean keepOnShutdown;

    /** The last term in which every slice was reconciled, including those for which this pod has no address. */
    private Term fullyReconciledTerm = Term.NONE;

    /**
     * @param slices one slice per address family. Families in which this pod has no address are included, because an
     *     earlier leader may have had one.
     * @param keepOnShutdown whether only the next leader removes this pod. A stopping proxy still accepts requests and
     *     holds them for that leader, whereas an empty slice would reject them.
     */
    EndpointSliceWriter(ApiServer api, Leadership leadership, List<LeaderSlice> slices, boolean keepOnShutdown) {
        this.api = api;
        this.leadership = leadership;
        this.slices = slices;
        this.keepOnShutdown = keepOnShutdown;
    }

    @Override
    public void prepareAsStandby() throws ApiException, InterruptedException {
        for (var slice : slices) {
            var withThisOwner = api.get(ENDPOINT_SLICES, slice.name()).flatMap(slice::withOwner);
            if (withThisOwner.isPresent()) {
                api.update(ENDPOINT_SLICES, slice.name(), withThisOwner.get());
            }
        }
    }

    @Override
    public void write(Term term) throws ApiException, InterruptedException {
        for (var slice : slices) {
            // A slice without an address of this pod only needs to be emptied, once per term.
            if (slice.address().isPresent() || !fullyReconciledTerm.equals(term)) {
                reconcile(slice, term);
            }
        }
        fullyReconciledTerm = term;
    }

    private void reconcile(LeaderSlice slice, Term term) throws ApiException, InterruptedException {
        var existing = api.get(ENDPOINT_SLICES, slice.name());
        if (existing.isPresent()) {
            update(slice, existing.get(), term);
        } else if (slice.address().isPresent() && leadership.isLeaderFor(term)) {
            api.create(ENDPOINT_SLICES, slice.newSlice(term));
        }
    }

    private void update(LeaderSlice slice, JsonNode existing, Term term) throws ApiException, InterruptedException {
        var updated = slice.withDesiredState(existing, term);
        if (updated.isEmpty()) {
            return;
        }
        var existingTerm = LogText.quoted(LeaderSlice.termAnnotation(existing));
        boolean hasHigherOrUnknownTerm = LeaderSlice.termOf(existing)
                .map(found -> found.isGreaterThan(term))
                .orElse(true);
        if (hasHigherOrUnknownTerm && !confirmTerm(term)) {
            throw new ApiException(
                    KubernetesFailure.TERM_UNCONFIRMED,
                    "EndpointSlice " + slice.name() + " was written in term " + existingTerm
                            + ", and PostgreSQL has not confirmed that this instance's term " + term + " is current");
        }
        if (leadership.isLeaderFor(term)) {
            api.update(ENDPOINT_SLICES, slice.name(), updated.get());
            if (hasHigherOrUnknownTerm) {
                LOG.warn(LogMessage.of("replaced an EndpointSlice that was written in a term that no instance holds")
                        .with("slice", slice.name())
                        .with("found", existingTerm)
                        .with("term", term));
            }
        }
    }

    /** Checks in PostgreSQL whether the term is still current. Returns false if the query fails or times out. */
    private boolean confirmTerm(Term term) throws InterruptedException {
        try {
            return leadership
                    .confirm(term)
                    .toCompletableFuture()
                    .get(CONFIRM_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException _) {
            return false;
        }
    }

    @Override
    public boolean routesToThisPod() throws ApiException, InterruptedException {
        for (var slice : slices) {
            if (api.get(ENDPOINT_SLICES, slice.name())
                    .filter(slice::containsThisPod)
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void withdraw() throws ApiException, InterruptedException {
        if (keepOnShutdown) {
            return;
        }
        for (var slice : slices) {
            var existing = api.get(ENDPOINT_SLICES, slice.name()).filter(slice::containsThisPod);
            if (existing.isPresent()) {
                api.update(ENDPOINT_SLICES, slice.name(), LeaderSlice.withoutEndpoints(existing.get()));
            }
        }
    }
}
