/** Receives webhooks over HTTP and passes them to the intake. Start with {@code IntakeRoute}. */
package io.incumbent.api.intake;
