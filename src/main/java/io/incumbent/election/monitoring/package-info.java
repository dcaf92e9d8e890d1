/**
 * Logs and measures changes of leadership. These classes only observe the election. All values are kept in memory, so
 * a scrape never calls a store or blocks.
 *
 * <p>Start with {@code LeadershipLog}. See docs/reference/metrics.md for the meaning of each metric.
 */
package io.incumbent.election.monitoring;
