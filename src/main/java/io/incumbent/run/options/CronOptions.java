package io.incumbent.run.options;

import java.nio.file.Path;

/**
 * The arguments of {@code incumbent cron}.
 *
 * @param system whether each line has a user column
 * @param inheritEnvironment whether the jobs receive the environment of this process, without Incumbent's settings
 */
public record CronOptions(Path file, boolean system, boolean inheritEnvironment, boolean http) {}
