package io.incumbent.platform.time;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/** How often something happens: at an interval, or at the times of a cron expression. */
public sealed interface Recurrence {

    record Interval(Duration length) implements Recurrence {}

    record Cron(String expression, CronTimes times) implements Recurrence {

        private static final String ZONE_PREFIX = "CRON_TZ=";

        /**
         * Parses an expression that may begin with a time zone, as in {@code CRON_TZ=Europe/Berlin 0 2 * * *}.
         *
         * @throws IllegalArgumentException if the expression or the time zone is invalid
         */
        public static Cron parse(String text, String defaultZone) {
            var expression = text.strip().replaceAll("\\s+", " ");
            var zone = defaultZone;
            if (expression.startsWith(ZONE_PREFIX)) {
                var parts = expression.substring(ZONE_PREFIX.length()).split(" ", 2);
                zone = parts[0];
                expression = parts.length > 1 ? parts[1] : "";
            }
            try {
                return new Cron(expression, CronTimes.parse(expression, ZoneId.of(zone)));
            } catch (DateTimeException e) {
                throw new IllegalArgumentException(
                        "CRON_TZ is '%s', but it must be a time zone name, such as Europe/Berlin".formatted(zone), e);
            }
        }

        public Instant next(Instant after) {
            return times.next(after).orElseThrow();
        }

        /** Returns a form that means the same on every host. */
        public String text() {
            return ZONE_PREFIX + times.zone().getId() + " " + expression;
        }
    }
}
