package io.incumbent.webhook.intake.resend;

import jakarta.inject.Singleton;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * This instance's requests without an idempotency key whose success is not recorded in PostgreSQL yet. The table shows
 * them as unconfirmed, but this instance knows which of them have not failed, and therefore cannot have been resent.
 */
@Singleton
public class OpenRequests {

    /** A request that is being answered, or whose success has to be recorded. */
    public static final class Request {
        private final RequestKey key;
        private final BooleanSupplier canSucceed;
        private volatile boolean succeeded;

        private Request(RequestKey key, BooleanSupplier canSucceed) {
            this.key = key;
            this.canSucceed = canSucceed;
        }

        public RequestKey key() {
            return key;
        }

        public void markSucceeded() {
            succeeded = true;
        }
    }

    private final Set<Request> requests = ConcurrentHashMap.newKeySet();

    /** @param canSucceed returns whether the sender is still waiting, and has not been sent an error */
    public Request add(RequestKey key, BooleanSupplier canSucceed) {
        var request = new Request(key, canSucceed);
        requests.add(request);
        return request;
    }

    /** Forgets a request that has failed, or whose success has been recorded. */
    public void remove(Request request) {
        requests.remove(request);
    }

    /**
     * Returns the requests with the fingerprint of one of the keys that have succeeded or can still succeed. A success
     * is forgotten only after it has been recorded, so a caller that reads the table afterward misses none.
     */
    public Set<RequestKey> notFailed(Collection<RequestKey> keys) {
        var fingerprints = keys.stream().map(RequestKey::fingerprint).collect(Collectors.toSet());
        return requests.stream()
                .filter(request -> fingerprints.contains(request.key.fingerprint()))
                .filter(request -> request.succeeded || request.canSucceed.getAsBoolean())
                .map(Request::key)
                .collect(Collectors.toSet());
    }
}
