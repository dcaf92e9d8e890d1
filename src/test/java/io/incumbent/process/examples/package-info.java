/** Process tests for the examples and recipes in the manual. */
package io.incumbent.process.examples;
