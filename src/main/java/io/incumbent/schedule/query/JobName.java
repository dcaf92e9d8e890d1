package io.incumbent.schedule.query;

import java.sql.ResultSet;
import java.sql.SQLException;

/** A name that can appear in the list of runs. */
public record JobName(String group, String name, Kind kind, boolean retired) {

    public enum Kind {
        CRONTAB,
        /** A job of {@code incumbent run --once}. */
        ONCE,
        /** A schedule that stores signals. */
        SCHEDULE
    }

    static JobName read(ResultSet row) throws SQLException {
        var kind = switch (row.getString("kind")) {
            case "cron" -> Kind.CRONTAB;
            case "once" -> Kind.ONCE;
            default -> Kind.SCHEDULE;
        };
        return new JobName(row.getString("group_name"), row.getString("name"), kind, row.getBoolean("retired"));
    }
}
