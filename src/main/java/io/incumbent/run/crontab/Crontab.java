package io.incumbent.run.crontab;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/**
 * A valid crontab.
 *
 * @param warnings what cannot apply, each with its line number and the alternative
 * @param hostZone the time zone of the host, or empty if every job has a {@code CRON_TZ}
 * @param digest is equal on two hosts whose files define the same jobs, whatever their comments and time zones
 */
public record Crontab(List<CronJob> jobs, List<String> warnings, Optional<ZoneId> hostZone, String digest) {}
