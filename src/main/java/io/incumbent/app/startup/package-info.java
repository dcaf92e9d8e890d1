/**
 * Prepares the process, starts Quarkus, and reports why it could not start. Start with {@code StartupSettings} and
 * {@code Launcher}.
 */
package io.incumbent.app.startup;
