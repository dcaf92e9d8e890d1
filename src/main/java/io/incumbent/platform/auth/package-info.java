/**
 * Signs requests and verifies bearer tokens, independently of the HTTP server and of signals. Start with
 * {@code StandardWebhooks} or {@code BearerTokens}.
 */
package io.incumbent.platform.auth;
