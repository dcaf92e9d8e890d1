/** Process tests for elections, handovers and failovers. */
package io.incumbent.process.election;
