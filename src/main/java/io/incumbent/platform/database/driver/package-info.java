/**
 * Adapts the PostgreSQL JDBC driver: its URLs, credentials and TLS settings, and the meaning of its errors. Start with
 * {@code LoginDriver}, which opens every connection, and {@code PostgresFailure}, which classifies errors.
 */
package io.incumbent.platform.database.driver;
