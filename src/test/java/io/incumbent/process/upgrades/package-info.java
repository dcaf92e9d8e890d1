/** Process tests for schema migrations and upgrades from earlier releases. */
package io.incumbent.process.upgrades;
