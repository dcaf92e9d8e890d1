/**
 * Limits HTTP connections, and closes them when an instance loses leadership or shuts down so that senders reconnect to
 * the new leader. Start with {@code ConnectionLimits} and {@code ServerConnections}.
 */
package io.incumbent.api.connection;
