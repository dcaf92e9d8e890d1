/**
 * The health checks that Incumbent runs against an application: the health URL, {@code --health-cmd} and Kubernetes
 * probes. Start with {@code Probe}.
 */
package io.incumbent.platform.probe;
