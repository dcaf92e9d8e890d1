/** Process tests for the status, logs, alerts, web UI and observer. */
package io.incumbent.process.monitoring;
