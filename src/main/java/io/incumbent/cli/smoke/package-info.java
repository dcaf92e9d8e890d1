/**
 * The checks that the Helm chart runs inside the cluster, as tests and after an upgrade. Start with
 * {@link io.incumbent.cli.smoke.SmokeTestCommand}.
 */
package io.incumbent.cli.smoke;
