/**
 * Migrates the schema to the version that this release needs and reports the progress.
 *
 * <p>Start with {@code DatabaseSetup}. It retries the {@code SetupSteps} in the background until they succeed, each
 * time on a new connection, so an unavailable database does not stop the process.
 *
 * <pre>
 * CONNECTING -> CHECKING_SCHEMA -> ACQUIRING_LOCK -> MIGRATING -> VALIDATING -> READY
 * </pre>
 *
 * <ul>
 *   <li>Most startups find the schema up to date and take no lock, so a hung lock holder delays only instances that
 *       need to migrate. A waiting instance rereads the version on every poll and reports who holds the lock.
 *   <li>The lock belongs to the session that migrates. If the process is killed, the server notices within a second,
 *       even during a statement, and ends the session. If the process is stalled or disconnected, the server ends the
 *       session after {@code incumbent.schema.lock-holder-idle-timeout}, and the next statement fails. Each migration
 *       commits together with its history row, so the next process never finds a partial migration.
 *   <li>Instances cannot terminate a migration that runs under the owner's role, so the server's timeouts must end it.
 *       {@code SchemaLock} explains why it sends each statement as a single message for that purpose.
 *   <li>A newer schema is used if every unknown migration is marked as compatible with this release. An instance that
 *       is already ready keeps running and checks again at its next startup.
 *   <li>A session lock does not work behind a pooler in transaction mode. Behind any pooler, each migration therefore
 *       runs in a transaction that takes the lock and rereads the version. Instances may take turns.
 *   <li>A schema below version 25 is migrated only after its instances have stopped. See {@code OldInstances}.
 *   <li>Nothing is created if a name is already taken, or if another schema already contains Incumbent's tables.
 * </ul>
 *
 * <p>READY is final. From then on, the election checks the availability of PostgreSQL with every renewal.
 */
package io.incumbent.platform.database.schema;
