/** The parsed options of {@code incumbent run}. Start with {@code ProgramOptions}. */
package io.incumbent.run.options;
