/** Process tests for hosts that vanish in the middle of an exchange with a store. */
package io.incumbent.process.cuts;
