/** Deletes signals and the records of their requests after the retention period. Start with {@code Retention}. */
package io.incumbent.webhook.retention;
