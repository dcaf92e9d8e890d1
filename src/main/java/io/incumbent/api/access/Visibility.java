package io.incumbent.api.access;

import io.vertx.core.http.HttpServerRequest;

/** Decides how much the response of a {@link Permission#PUBLIC} endpoint may reveal. */
@FunctionalInterface
public interface Visibility {

    /**
     * Returns whether the caller has {@link Permission#VIEW_DETAILS}. This never blocks or fails, and an invalid token
     * counts as no token, so that the status code of a health check does not depend on authentication.
     */
    boolean showsDetails(HttpServerRequest request);
}
