/**
 * The operating system's view of a supervised program: its interpreter, its standard input, its process tree, and the
 * pipes and threads of its supervisor. The supervisor loads these classes, so they must not use any library.
 */
package io.incumbent.run.process;
