/** Stores and reports the runs of a {@code --once} job. Start with {@code RunLog}. */
package io.incumbent.run.job;
