package io.incumbent.cli.command;

import static io.incumbent.cli.output.InstanceFormatter.leaderSummary;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.cli.client.ElectionSource;
import io.incumbent.cli.client.InstanceNames;
import io.incumbent.cli.output.InstanceFormatter;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.election.OperatorAction;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Implements the commands that manage the election. */
public record OperatorCommands(Invocation invocation, ElectionSource source) {

    public int run() {
        invocation.printGroup(source.group());
        return switch (invocation.command()) {
            case STEP_DOWN -> handOver(OperatorAction.STEP_DOWN, body(invocation));
            case TRANSFER -> handOver(OperatorAction.TRANSFER, body(invocation).put("to", instance()));
            case PAUSE -> pauseOrResume(OperatorAction.PAUSE, "paused");
            case RESUME -> pauseOrResume(OperatorAction.RESUME, "resumed");
            case CORDON -> cordonOrUncordon(OperatorAction.CORDON);
            case UNCORDON -> cordonOrUncordon(OperatorAction.UNCORDON);
            default ->
                throw new IllegalStateException(invocation.command().commandName() + " is not an operator command");
        };
    }

    private int handOver(OperatorAction action, JsonNode body) {
        return execute(action, Optional.empty(), body, InstanceFormatter::leaderSummary);
    }

    private int pauseOrResume(OperatorAction action, String state) {
        return execute(
                action,
                Optional.empty(),
                body(invocation),
                result -> "Automatic failover %s. %s".formatted(state, leaderSummary(result)));
    }

    private int cordonOrUncordon(OperatorAction action) {
        var id = instance();
        return execute(action, Optional.of(id), body(invocation), result -> {
            boolean remainsLeader = action == OperatorAction.CORDON
                    && result.path("leader").asText().equals(id);
            var note = remainsLeader ? " It remains the leader until you run 'incumbent step-down'." : "";
            return "Instance %s %sed.%s%n".formatted(LogText.oneLine(id), action.code(), note);
        });
    }

    /** Returns the ID of the instance argument. Without permission to list instances, the argument must be an ID. */
    private String instance() {
        var argument = invocation.argument().orElseThrow();
        return InstanceNames.tryRead(source)
                .map(names -> names.resolve(argument))
                .orElse(argument);
    }

    /** Returns the request body for the options of a command. */
    static ObjectNode body(Invocation invocation) {
        var body = JsonNodeFactory.instance.objectNode();
        invocation.option(Options.REASON, String.class).ifPresent(reason -> body.put("reason", reason));
        invocation.option(Options.TERM, Long.class).ifPresent(term -> body.put("term", term));
        invocation
                .option(Options.FOR, Duration.class)
                .ifPresent(duration -> body.put("forSeconds", Math.ceilDiv(duration.toMillis(), 1000)));
        if (invocation.has(Options.FORCE)) {
            body.put("force", true);
        }
        return body;
    }

    private int execute(
            OperatorAction action, Optional<String> instance, JsonNode body, Function<JsonNode, String> formatter) {
        var result = source.execute(action, instance, body);
        if (result.inProgress()) {
            invocation.warn("handover in progress. Follow it with 'incumbent status'. Repeating the command without"
                    + " --term can make the next leader step down too.");
        }
        for (var field : List.of("warning", "notice")) {
            if (result.response().hasNonNull(field)) {
                invocation.warn(LogText.oneLine(result.response().path(field).asText()));
            }
        }
        invocation.print(result.response(), formatter.apply(result.response()));
        return result.inProgress() ? ExitCode.IN_PROGRESS : ExitCode.SUCCESS;
    }
}
