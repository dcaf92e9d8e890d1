package io.incumbent.api.access;

import io.incumbent.api.http.RequestQuota;
import io.quarkus.vertx.http.runtime.security.SecurityHandlerPriorities;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Set;

/**
 * Limits the authorized API requests in progress, because each occupies a virtual thread while it waits for its body or
 * the database. Queries and changes have separate limits, so that anonymous queries cannot lock out operators.
 */
@Singleton
class ConcurrencyLimit {

    private static final int AFTER_ENDPOINT_CHECK_ORDER = -SecurityHandlerPriorities.AUTHORIZATION + 2;

    /** Each quota admits one request per this many bytes of heap. A waiting request uses about a tenth of that. */
    private static final int HEAP_BYTES_PER_REQUEST = 128 * 1024;

    /** Load balancers and applications depend on these. They need no thread, and event streams have their own limit. */
    private static final Set<String> UNLIMITED =
            Set.of("/", "/leader", "/follower", "/leadership", "/leadership/events", "/health/db");

    private final RequestQuota queries = new RequestQuota(HEAP_BYTES_PER_REQUEST);
    private final RequestQuota changes = new RequestQuota(HEAP_BYTES_PER_REQUEST);

    void install(@Observes Router router) {
        router.route().order(AFTER_ENDPOINT_CHECK_ORDER).handler(this::admit);
    }

    private void admit(RoutingContext context) {
        var endpoint = EndpointCheck.matchedEndpoint(context).orElse(null);
        if (endpoint != null && !UNLIMITED.contains(endpoint.path())) {
            var quota = endpoint.method().equals(HttpMethod.GET) ? queries : changes;
            quota.take(1, RequestQuota.whenResponseEnds(context));
        }
        context.next();
    }
}
