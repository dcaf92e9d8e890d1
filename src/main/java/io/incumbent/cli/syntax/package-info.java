/**
 * The syntax and help of the command line. {@code Command}, {@code Options} and {@code ExitCode} declare the commands,
 * {@code CommandTree} builds the parser from them, and an {@code Invocation} is the parsed result.
 */
package io.incumbent.cli.syntax;
