/** Chaos tests that inject random faults into instances and stores, and audit the work afterward. */
package io.incumbent.process.chaos;
