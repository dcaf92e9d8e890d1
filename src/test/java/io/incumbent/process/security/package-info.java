/** Process tests for TLS, authentication and the handling of secrets. */
package io.incumbent.process.security;
