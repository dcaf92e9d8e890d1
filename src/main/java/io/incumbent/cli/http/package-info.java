/** How the CLI connects to an instance: URLs, TLS and HTTP requests. */
package io.incumbent.cli.http;
