/**
 * Implements {@code incumbent run}, which runs a program on one host at a time and never beyond the leader's term.
 *
 * <p>Start with {@code ProgramLoop}, which starts the program when this instance is elected and stops it before
 * leadership is released.
 *
 * <ul>
 *   <li>{@code options} has the parsed command line, and {@code process} has what the program needs to start.
 *   <li>{@code lifecycle} decides when the program starts and stops, and {@code job} records the runs of a job.
 *   <li>{@code supervisor} is the separate process below which the program runs, and {@code protocol} makes its
 *       decisions.
 *   <li>{@code portable} implements {@code incumbent copy-to}.
 * </ul>
 */
package io.incumbent.run;
