package io.incumbent.cli.syntax;

import static io.incumbent.cli.syntax.ArgSpecs.choice;
import static io.incumbent.cli.syntax.ArgSpecs.flag;
import static io.incumbent.cli.syntax.ArgSpecs.positional;
import static io.incumbent.cli.syntax.ArgSpecs.repeated;
import static io.incumbent.cli.syntax.ArgSpecs.text;
import static io.incumbent.cli.syntax.ArgSpecs.time;

import io.incumbent.webhook.search.BodyCondition;
import io.incumbent.webhook.search.HeaderCondition;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;

/** Declares the arguments of {@code signals}, {@code queue} and {@code retry}, which all take the same filters. */
final class SignalArguments {

    private SignalArguments() {}

    static List<ArgSpec> ofSignals() {
        return join(
                List.of(positional("ID", /* required= */ false, "The ID of the signal to show.")),
                filters("QUEUED", "PROCESSING", "COMPLETED", "FAILED", "DEAD", "DELETED"),
                List.of(
                        flag(Options.COUNT, "Count the matching signals by status, instead of listing them."),
                        Options.limit(),
                        Options.cursor()));
    }

    static List<ArgSpec> ofQueue() {
        return join(
                List.of(
                        positional("ACTION", /* required= */ false, "pause, resume or delete."),
                        positional(1, "ID", /* required= */ false, "The ID of the signal to delete.")),
                filters("QUEUED", "FAILED", "DEAD", "COMPLETED"),
                List.of(dryRun(), flag(Options.YES, "Delete in bulk without asking."), Options.reason()));
    }

    static List<ArgSpec> ofRetry() {
        return join(
                List.of(positional("ID", /* required= */ false, "The signal ID, as shown by 'incumbent signals'.")),
                filters("DEAD", "FAILED", "COMPLETED"),
                List.of(dryRun(), Options.reason()));
    }

    private static List<ArgSpec> filters(String... statuses) {
        return List.of(
                choice(Options.STATUS, "STATUS", "Only signals with this status", List.of(statuses)),
                text(Options.SOURCE, "SOURCE", "Only signals from this source."),
                text(Options.KEY, "KEY", "Only signals with exactly this key, such as the provider's event ID."),
                repeated(
                        Options.WHERE,
                        "POINTER=VALUE",
                        text -> OptionValues.validated(text, BodyCondition::parse, BodyCondition.SYNTAX),
                        "Only signals whose JSON body has this value, as in /data/object/customer=cus_007. Can be"
                                + " repeated."),
                repeated(
                        Options.HEADER,
                        "NAME=VALUE",
                        text -> OptionValues.validated(text, HeaderCondition::parse, HeaderCondition.SYNTAX),
                        "Only signals with this stored header, as in X-GitHub-Event=push. Can be repeated."),
                text(Options.ERROR, "TEXT", "Only signals whose last error contains this text."),
                text(Options.EXACT_ERROR, "TEXT", "Only signals whose last error is exactly this text."),
                time(
                        Options.RECEIVED_AFTER,
                        "Only signals that were received at or after this time." + Options.TIME_FORMAT),
                time(Options.RECEIVED_BEFORE, "Only signals that were received before this time."),
                time(Options.COMPLETED_AFTER, "Only signals that were completed at or after this time."),
                time(Options.COMPLETED_BEFORE, "Only signals that were completed before this time."));
    }

    private static ArgSpec dryRun() {
        return flag(Options.DRY_RUN, "Show how many signals would be changed, and a sample. Change nothing.");
    }

    private static List<ArgSpec> join(List<ArgSpec> arguments, List<ArgSpec> filters, List<ArgSpec> options) {
        return Stream.of(arguments, filters, options).flatMap(List::stream).toList();
    }
}
