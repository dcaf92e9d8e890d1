/**
 * Assembles the election and exposes it as CDI beans. No other election package depends on this one.
 *
 * <p>Start with {@code ElectionFactory}, which builds the election from its settings and an {@code Environment} that
 * supplies the stores, the clocks and the threads. Production, the tests and the simulation all call it, so they run
 * the same components. {@code Coordinator} runs the result and implements {@code Leadership}.
 *
 * <p>{@code StoreBeans} selects the components that depend on {@code incumbent.election.lease-store}. The protocol, the
 * handover and the fence use only the interfaces, so they are the same in both modes.
 *
 * <ul>
 *   <li>{@code LeaseStore}: {@code RedisLease}, which the factory wraps in {@code OtherDatabaseGuard}, or {@code
 *       PostgresLease}, whose statements are in {@code leadership_lease.sql}. Both must pass {@code LeaseContract}.
 *   <li>{@code NotificationSubscription}: {@code RedisSubscription} uses pub/sub, and {@code PostgresSubscription} uses
 *       LISTEN, or polls if it is behind a connection pooler. Both pass messages to {@code NotificationDispatcher}.
 *   <li>{@code ConsentStore}: {@code RedisConsents}. Without Redis there is none, so the leader cannot ride through a
 *       PostgreSQL outage.
 *   <li>{@code StoreCalls}: a failed lease call counts as a failure of the store that holds the lease.
 * </ul>
 */
package io.incumbent.election.wiring;
