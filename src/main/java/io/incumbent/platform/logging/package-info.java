/**
 * Structured logging, sanitizing of untrusted text, and rate limiting of repeated messages.
 *
 * <p>Start with {@code Log}, which derives the category from the class name, and {@code LogMessage}, which adds
 * {@code key=value} fields. {@code Log.progress} is for normal events that {@code incumbent run} shows unless
 * {@code --quiet} is set. Every record passes through {@code LogFilter} before it is written. {@code OutageLog} reports
 * an outage once instead of logging each failed call. A problem with a store is a {@code Diagnosis}, which keeps the
 * problem, the fix and the details apart for the log, {@code incumbent check} and the unauthenticated endpoints.
 *
 * <p>In long-running modes, {@code ConsoleOutput} replaces the standard streams with queues. All waits for a queue
 * share one time limit, so a blocked reader cannot hold up the release of leadership or the exit.
 */
package io.incumbent.platform.logging;
