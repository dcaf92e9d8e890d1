/**
 * Shared infrastructure that does not depend on elections, webhooks or supervised programs. Each subpackage can be read
 * on its own. Start with {@code time} and {@code loop}, on which the background work is built.
 *
 * <ul>
 *   <li>{@code auth}: bearer tokens and webhook signatures
 *   <li>{@code config}: keys, validation and secrets; {@code config.file} reads and checks the configuration files
 *   <li>{@code database.connection}: the PostgreSQL connection pools and the listener for notifications
 *   <li>{@code database.driver}: URLs, credentials, TLS and error classification for the JDBC driver
 *   <li>{@code database.locks}: finding and ending the transactions of lost hosts
 *   <li>{@code database.query}: read-only queries with a timeout and a circuit breaker
 *   <li>{@code database.schema}: migrations and the setup of the database at startup
 *   <li>{@code database.sql}: statements with named parameters and durable commits
 *   <li>{@code database.waits}: limits on waits for locks and for synchronous standbys
 *   <li>{@code kubernetes}: a minimal API client
 *   <li>{@code logging}: structured messages, redaction and rate limits
 *   <li>{@code loop}: background loops, batches and retention jobs
 *   <li>{@code network}: server addresses, DNS lookups and host names with underscores
 *   <li>{@code os}: Linux system calls
 *   <li>{@code probe}: health checks of the application
 *   <li>{@code time}: the monotonic clock, deadlines, backoff and cron expressions
 *   <li>{@code tls}: certificates, trusted CAs and their rotation
 * </ul>
 */
package io.incumbent.platform;
