/** Finds an instance and calls its HTTP API. Start with {@code ApiClient}. */
package io.incumbent.cli.client;
