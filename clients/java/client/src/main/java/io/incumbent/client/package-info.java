/**
 * The Java client for application sessions. Start with {@link io.incumbent.client.Session}. The wire protocol and the
 * rules that this client follows are specified in {@code docs/session-protocol.md}.
 */
package io.incumbent.client;
