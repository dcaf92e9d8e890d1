/** Deletes signals after their retention period. See {@code Retention}. */
package io.incumbent.webhook.retention;
