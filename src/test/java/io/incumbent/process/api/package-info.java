/** Process tests for the HTTP API. */
package io.incumbent.process.api;
