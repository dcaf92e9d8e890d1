package io.incumbent.cli.syntax;

import static io.incumbent.cli.syntax.Options.COMPLETED_AFTER;
import static io.incumbent.cli.syntax.Options.COMPLETED_BEFORE;
import static io.incumbent.cli.syntax.Options.ERROR;
import static io.incumbent.cli.syntax.Options.EXACT_ERROR;
import static io.incumbent.cli.syntax.Options.KEY;
import static io.incumbent.cli.syntax.Options.RECEIVED_AFTER;
import static io.incumbent.cli.syntax.Options.RECEIVED_BEFORE;
import static io.incumbent.cli.syntax.Options.SOURCE;
import static io.incumbent.cli.syntax.Options.STATUS;
import static io.incumbent.cli.syntax.Options.TIME_FORMAT;
import static io.incumbent.cli.syntax.Options.YES;
import static io.incumbent.cli.syntax.Options.choice;
import static io.incumbent.cli.syntax.Options.cursor;
import static io.incumbent.cli.syntax.Options.flag;
import static io.incumbent.cli.syntax.Options.limit;
import static io.incumbent.cli.syntax.Options.positional;
import static io.incumbent.cli.syntax.Options.reason;
import static io.incumbent.cli.syntax.Options.text;
import static io.incumbent.cli.syntax.Options.time;

import java.util.List;
import picocli.CommandLine.Model.ArgSpec;

/** The arguments and options of the commands that manage the signal queue. */
final class QueueOptions {

    private QueueOptions() {}

    static List<ArgSpec> signals() {
        return List.of(
                positional("ID", false, "The ID of the signal to show."),
                choice(
                        STATUS,
                        "STATUS",
                        "Show only signals with this status",
                        List.of("QUEUED", "PROCESSING", "COMPLETED", "FAILED", "DEAD", "DELETED")),
                text(SOURCE, "SOURCE", "Show only signals from this source."),
                text(KEY, "KEY", "Show only signals with exactly this key."),
                limit(),
                cursor());
    }

    static List<ArgSpec> queue() {
        return List.of(
                positional("ACTION", false, "pause, resume or delete."),
                positional(1, "ID", false, "The ID of the signal to delete."),
                text(SOURCE, "SOURCE", "Pause, resume or delete only this source."),
                text(KEY, "KEY", "Delete the signal with exactly this key."),
                choice(
                        STATUS,
                        "STATUS",
                        "Delete all signals with this status",
                        List.of("QUEUED", "FAILED", "DEAD", "COMPLETED")),
                text(ERROR, "TEXT", "Delete only signals whose last error contains this text."),
                text(EXACT_ERROR, "TEXT", "Delete only signals whose last error is exactly this text."),
                time(RECEIVED_AFTER, "Delete only signals that were received at or after this time." + TIME_FORMAT),
                time(RECEIVED_BEFORE, "Delete only signals that were received before this time."),
                flag(YES, "Delete in bulk without asking."),
                reason());
    }

    static List<ArgSpec> retry() {
        return List.of(
                positional("ID", false, "The signal ID, as shown by 'incumbent signals'."),
                text(KEY, "KEY", "Retry the signal with exactly this key, such as the provider's event ID."),
                choice(STATUS, "STATUS", "Retry all signals with this status", List.of("DEAD", "FAILED", "COMPLETED")),
                text(SOURCE, "SOURCE", "Retry only signals from this source."),
                text(ERROR, "TEXT", "Retry only signals whose last error contains this text."),
                text(EXACT_ERROR, "TEXT", "Retry only signals whose last error is exactly this text."),
                time(RECEIVED_AFTER, "Retry only signals that were received at or after this time." + TIME_FORMAT),
                time(RECEIVED_BEFORE, "Retry only signals that were received before this time."),
                time(COMPLETED_AFTER, "Replay only signals that were completed at or after this time."),
                time(COMPLETED_BEFORE, "Replay only signals that were completed before this time."));
    }
}
