/** Process tests for accepting, storing and delivering webhooks. */
package io.incumbent.process.webhooks;
