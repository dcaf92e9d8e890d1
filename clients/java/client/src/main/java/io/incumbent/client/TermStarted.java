package io.incumbent.client;

/**
 * The event that Spring Boot and Quarkus applications receive when they become active. Listeners run synchronously,
 * before any {@code @LeaderOnly} method, and should return promptly. An exception counts as failed work.
 */
public record TermStarted(Term term) {}
