/**
 * Application sessions, which extend the guarantee of a single leader to the work of a running application. The wire
 * protocol is specified in {@code docs/reference/session-protocol.md}.
 *
 * <p>Start with {@code SessionMachine}, a pure state machine that makes all decisions. {@code Sessions} connects it to
 * the election, and {@code SessionSocket} to the Unix domain socket. The rules are:
 *
 * <ul>
 *   <li>The instance is eligible only while a session is able to start or continue work.
 *   <li>A term is granted to at most one session. When that session ends, the term ends too.
 *   <li>Work has failed if its session says so, or ends or misses its deadline without having announced a stop.
 *   <li>A session is never given a deadline beyond the leadership validity period.
 *   <li>A session that responds keeps its term until its work has stopped, unless the {@code StopLimit} is enforced.
 *   <li>Nothing is released in a store while a session may still be working: until it has confirmed its stop, has
 *       closed its connection, or has reached the latest deadline that it was given.
 * </ul>
 */
package io.incumbent.election.session;
