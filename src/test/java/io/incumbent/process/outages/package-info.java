/** Chaos tests in which a whole database, host or zone fails. */
package io.incumbent.process.outages;
