/** Runs read-only queries with a timeout and a circuit breaker. Start with {@code QueryRunner}. */
package io.incumbent.platform.database.query;
