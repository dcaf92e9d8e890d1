package io.incumbent.schedule;

import java.util.List;
import java.util.Optional;

/**
 * The tasks that this instance has loaded, and what the status should know about them.
 *
 * @param digest is equal on two instances that have the same tasks
 * @param zone the time zone of the host, if a task depends on it
 * @param problem what is wrong with the crontab
 * @param waiting whether a planned change of leader has waited for running jobs beyond the stop timeout
 */
public record TaskList(
        List<Task> tasks, String digest, Optional<String> zone, Optional<String> problem, boolean waiting) {}
