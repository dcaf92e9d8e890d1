/**
 * Kubernetes probes as health checks of a program. Start with {@link io.incumbent.run.probe.ContainerProbe}.
 */
package io.incumbent.run.probe;
