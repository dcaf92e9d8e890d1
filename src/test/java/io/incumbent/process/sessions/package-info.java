/** Process tests for sessions and the client of each language. */
package io.incumbent.process.sessions;
