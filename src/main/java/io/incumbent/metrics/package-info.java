/**
 * Defines the metadata and common labels of all metrics, and registers the gauges that no other package owns.
 *
 * <p>Gauges are read from memory. Values that only PostgreSQL has are polled by the {@code Sampler}, so a scrape never
 * queries the database. Start with {@code MetricDefinition}, and see docs/reference/metrics.md for the reference.
 */
package io.incumbent.metrics;
