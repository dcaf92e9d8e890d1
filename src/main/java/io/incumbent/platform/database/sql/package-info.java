/**
 * Runs SQL on a connection. Start with {@code SqlStatement}, which has named parameters and commits every write
 * durably. {@code SqlText} parses its text, and {@code Sql} sends it through JDBC.
 */
package io.incumbent.platform.database.sql;
