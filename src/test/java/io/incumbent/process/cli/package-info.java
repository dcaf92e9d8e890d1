/** Process tests for the commands and the settings that they read. */
package io.incumbent.process.cli;
