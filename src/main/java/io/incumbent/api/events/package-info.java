/** Streams leadership changes to clients as server-sent events. Start with {@code EventsRoute}. */
package io.incumbent.api.events;
