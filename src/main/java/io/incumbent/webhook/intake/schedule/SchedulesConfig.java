package io.incumbent.webhook.intake.schedule;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import io.smallrye.config.WithParentName;
import java.util.Map;
import java.util.Optional;

/** Settings for schedules, which make the leader create signals at fixed times. */
@ConfigMapping(prefix = "incumbent.schedules")
public interface SchedulesConfig {

    /** Returns the schedules by name. */
    @WithParentName
    Map<String, Entry> all();

    /** The settings of one schedule. */
    interface Entry {

        /** The cron expression of the schedule. */
        String cron();

        /** The time zone in which the cron expression is evaluated, for example {@code Europe/Berlin}. */
        @WithDefault("UTC")
        String zone();

        /** The JSON body of each signal that the schedule creates. */
        @WithDefault("{}")
        String body();

        /** The source of the schedule's signals. If unset, the schedule's name is used. */
        Optional<String> source();

        /**
         * How to handle runs that were missed while there was no leader: {@code skip}, {@code once} (fire the most
         * recent one), or {@code all}.
         */
        @WithDefault("once")
        Missed missed();

        /**
         * How to handle a run that is due while an earlier one is unfinished: {@code wait} (deliver it afterward),
         * {@code forbid} (skip it), or {@code allow} (deliver it now).
         */
        @WithDefault("wait")
        Concurrency concurrency();
    }

    /** Determines what happens to a run that is due while an earlier one is unfinished. */
    enum Concurrency {
        WAIT,
        ALLOW,
        FORBID
    }

    /** Determines which missed runs fire. */
    enum Missed {
        /** Drops the runs that were due while there was no leader. */
        SKIP,
        /** Fires only the most recent missed run. */
        ONCE,
        /** Fires every missed run, oldest first. */
        ALL
    }
}
