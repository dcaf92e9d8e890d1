/**
 * Request parsing and error responses, shared by all endpoints.
 *
 * <p>Endpoints that respond from memory run on the event loop, so they keep working even if every worker thread hangs.
 * Endpoints that need the database run on virtual threads. Every error response is a {@code Problem}, including errors
 * that Quarkus or the router detects. Start with {@code ErrorHandler} and {@code JsonBody}.
 */
package io.incumbent.api.http;
