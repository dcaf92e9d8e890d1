/**
 * The commands that start Quarkus, do one task, and exit. {@code Main} calls each of them through {@code Launcher}.
 * {@code GroupsCommand} is the simplest example.
 */
package io.incumbent.app.command;
