/**
 * Parses webhook bodies as strict JSON and converts them to a canonical form for deduplication. Start with
 * {@code StrictJsonReader} and {@code JsonValue}.
 */
package io.incumbent.webhook.intake.json;
