/** The commands that inspect and manage the election and the queue. Start with {@code InspectCommands}. */
package io.incumbent.cli.command;
