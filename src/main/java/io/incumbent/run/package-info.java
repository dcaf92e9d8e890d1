/**
 * Implements {@code incumbent run}, which runs a program on one host at a time and never beyond the leader's term.
 *
 * <p>Start with {@code ProgramLoop}, which starts the program when this instance is elected and stops it before
 * leadership is released. Its decisions are made in {@code run.lifecycle}. The program itself runs below a separate
 * process, which {@code run.supervisor} describes.
 */
package io.incumbent.run;
