/**
 * A minimal Kubernetes API client that authenticates as the pod's service account and classifies failures. Start with
 * {@code ApiServer}.
 */
package io.incumbent.platform.kubernetes;
