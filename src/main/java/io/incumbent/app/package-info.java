/**
 * Starts and stops the process. {@code Main} is the entry point. {@code ServiceLifecycle} defines the order in which
 * components start, and the order in which they stop after SIGTERM.
 */
package io.incumbent.app;
