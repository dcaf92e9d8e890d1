/**
 * Describes webhook providers and the sources that are configured for them. At startup, the settings of each source are
 * combined with its provider's entry in {@code senders.properties} and parsed into a {@code Source}.
 */
package io.incumbent.webhook.intake.source;
