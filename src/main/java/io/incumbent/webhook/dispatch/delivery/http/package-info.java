/**
 * Sends one request to a delivery target and reads the complete response. On top of the Vert.x HTTP client, it tries
 * every address of the host, selects a proxy, resends a request whose pooled connection was closed, and reloads TLS
 * files.
 *
 * <p>Start with {@code TargetClient}.
 */
package io.incumbent.webhook.dispatch.delivery.http;
