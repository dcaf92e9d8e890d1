/** Process tests for the programs and jobs that {@code incumbent run} supervises. */
package io.incumbent.process.programs;
