/**
 * Verifies the signatures of incoming webhooks. A {@code SignatureFormat} describes how a provider signs, and a
 * {@code SignatureVerifier} checks requests against it.
 */
package io.incumbent.webhook.intake.signature;
