/**
 * What the program needs to start: its executable, environment, standard input, and inherited state. Start with
 * {@code Launch}. The supervisor loads some of these classes, and has no libraries on its class path.
 */
package io.incumbent.run.process;
