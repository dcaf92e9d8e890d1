/**
 * Keeps webhooks in memory while PostgreSQL is unavailable. Start with
 * {@link io.incumbent.webhook.intake.buffer.OutageBuffer}. Nothing in this package accesses the database.
 */
package io.incumbent.webhook.intake.buffer;
