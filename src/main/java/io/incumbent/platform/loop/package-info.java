/**
 * Runs the background work of this process. Start with {@code Loop}, which retries failed iterations with backoff and
 * tracks a progress deadline to detect hangs. {@code Housekeeping} controls the jobs that the Quarkus scheduler
 * triggers.
 */
package io.incumbent.platform.loop;
