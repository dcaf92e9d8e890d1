/**
 * The checks of PostgreSQL and Redis. Start with {@code StoreChecklist}, which selects them, and {@code
 * PostgresChecks}, which runs most of the others in order on one connection. The Redis checks run at the same time,
 * and wait only for the database ID and the number of replicas that PostgreSQL stores.
 *
 * <p>A problem with a store is a {@code Diagnosis}. It keeps the problem, the fix and the details apart, because the
 * log, the report and the unauthenticated endpoints each show different parts.
 */
package io.incumbent.check.store;
