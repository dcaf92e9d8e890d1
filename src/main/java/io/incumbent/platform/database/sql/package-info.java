/**
 * Runs SQL on a connection. Start with {@code SqlStatement}, which has named parameters and commits every write
 * durably.
 */
package io.incumbent.platform.database.sql;
