/** Stores a signal whenever a cron schedule is due. Start with {@code ScheduledSignals}. */
package io.incumbent.webhook.intake.schedule;
