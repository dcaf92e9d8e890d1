/**
 * The supervisor, a separate process that is the ancestor of all of the program's processes. It kills them at a
 * deadline, regardless of what happens to Incumbent. Start with {@code Supervisor}, whose decisions are made in
 * {@code run.protocol}. {@code ProgramProcess} controls it from Incumbent, and kills the program if the supervisor
 * itself is killed.
 *
 * <p>The classes that the supervisor loads must not use any library.
 */
package io.incumbent.run.supervisor;
