/**
 * Finds signals. Lists, counts and bulk operations all describe their signals with a {@code SignalFilter}, which only
 * {@code SignalScan} evaluates. Start with {@code SignalSearch}.
 */
package io.incumbent.webhook.search;
