/** How the CLI connects to an instance: URLs, TLS and HTTP requests. Start with {@code HttpConnector}. */
package io.incumbent.cli.http;
