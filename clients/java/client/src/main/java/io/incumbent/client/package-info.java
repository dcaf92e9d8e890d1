/**
 * The Java client for application sessions. Start with {@link io.incumbent.client.Session}. The wire protocol and the
 * rules that this client follows are specified in {@code docs/reference/session-protocol.md}.
 *
 * <h2>Implementation notes</h2>
 *
 * <ul>
 *   <li>{@code Session}, {@code SessionThread} and {@code Work} run the callbacks of each term. {@code Connector} gets
 *       the terms from the instance, and {@code AlwaysActive} generates them without one.
 *   <li>{@code LeaderGate}, {@code RunningTasks} and {@code GatedMethod} implement {@code @LeaderOnly} and the events,
 *       without depending on a framework.
 *   <li>{@code ScheduledTasks} and {@code TaskReporter} report the scheduled methods that keep failing, and
 *       {@code SelfCalls} finds the calls that bypass the annotation.
 *   <li>{@code Fence}, {@code FencedWork} and {@code Transactions} check the term before a commit. Plain JDBC, Spring
 *       and JTA each have an implementation.
 * </ul>
 *
 * <p>The framework modules only find the methods, deliver the events and hook into the transaction manager. Their
 * integrations with transactions, health checks and metrics are optional dependencies.
 *
 * <p>Work that joins a transaction and fails aborts that {@code SurroundingTransaction}. Both modules run the tests in
 * this module's {@code src/scenarios}.
 */
package io.incumbent.client;
