package io.incumbent.client;

/**
 * The event that follows every {@link TermStarted}, as soon as the work must stop. A listener must stop its work and
 * wait for it, because another replica can start once all listeners and {@code @LeaderOnly} methods have returned. If a
 * listener throws, the event is repeated every second.
 */
public record TermStopping(Term term) {}
