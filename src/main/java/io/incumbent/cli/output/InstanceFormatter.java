package io.incumbent.cli.output;

import static io.incumbent.cli.output.JsonFields.NONE;
import static io.incumbent.cli.output.JsonFields.elapsedSince;
import static io.incumbent.cli.output.JsonFields.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.LogText;
import java.util.List;
import java.util.Locale;

/** Formats instances and their roles as text for operators. */
public final class InstanceFormatter {

    private InstanceFormatter() {}

    /** Formats the responses to {@code GET /leadership}, one row for each instance that was queried. */
    public static String views(List<JsonNode> responses) {
        var table = new TextTable("INSTANCE", "ROLE", "LEADER", "TERM", "PAUSED", "WAITING FOR");
        for (var state : responses) {
            table.addRow(
                    text(state, "instance"),
                    reportedRole(state),
                    text(state.path("leader"), "instance"),
                    text(state.path("leader"), "term"),
                    pauseStatus(state.path("pause")),
                    text(state.path("waitingFor"), "detail"));
        }
        return table.toString();
    }

    private static String pauseStatus(JsonNode pause) {
        if (!pause.isObject()) {
            return "no";
        }
        var reasonSuffix = pause.path("reason").isTextual() ? ": " + text(pause, "reason") : "";
        return "for " + elapsedSince(pause, "since") + reasonSuffix;
    }

    public static String leaderSummary(JsonNode result) {
        return text(result, "leader").equals(NONE)
                ? "There is no leader." + System.lineSeparator()
                : "%s is the leader (term %s).%n"
                        .formatted(LogText.oneLine(text(result, "leader")), text(result, "term"));
    }

    public static String instances(JsonNode response) {
        var table = new TextTable("INSTANCE", "ROLE", "LAST HEARTBEAT", "CAN TAKE OVER", "VERSION", "PRIORITY");
        for (var entry : response) {
            table.addRow(
                    text(entry, "instance"),
                    role(entry),
                    "%d s ago".formatted(entry.path("secondsSinceHeartbeat").asLong()),
                    takeOverStatus(entry),
                    text(entry, "version"),
                    String.valueOf(entry.path("priority").asInt()));
        }
        return table.toString();
    }

    private static String takeOverStatus(JsonNode instance) {
        if (instance.path("mayTakeOver").asBoolean()) {
            return "yes";
        }
        return instance.path("leader").asBoolean() ? NONE : "no";
    }

    public static String role(JsonNode instance) {
        var role = text(instance, "roleLabel").toLowerCase(Locale.ROOT);
        boolean isCordonedLeader =
                role.equals("leader") && text(instance, "candidacy").equals("cordoned");
        return isCordonedLeader ? "leader, cordoned" : role; // A cordon does not end a term.
    }

    /** Returns the role from a {@code GET /leadership} response. The API's "follower" is displayed as "standby". */
    private static String reportedRole(JsonNode leadership) {
        var role = text(leadership, "role");
        return role.equals("follower") ? "standby" : role;
    }
}
