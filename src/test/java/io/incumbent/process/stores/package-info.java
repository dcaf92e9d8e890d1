/** Process tests for the connections to Redis and PostgreSQL, and their faults. */
package io.incumbent.process.stores;
