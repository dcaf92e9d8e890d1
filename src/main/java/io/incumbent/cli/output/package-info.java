/** Formats the JSON responses of an instance as text. Start with {@code StatusFormatter}. */
package io.incumbent.cli.output;
