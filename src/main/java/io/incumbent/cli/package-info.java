/**
 * The command-line interface. Start with {@code Commands}. {@code Dispatcher} parses the command line, and either
 * executes the command or returns an {@code Action} that needs Quarkus.
 *
 * <p>Commands run before the environment is validated and before Quarkus starts, so CDI, the database and logs are not
 * available. They use only blocking {@code java.base} I/O and no reflection, so they behave the same in the native
 * binary.
 */
package io.incumbent.cli;
