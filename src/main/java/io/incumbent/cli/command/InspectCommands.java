package io.incumbent.cli.command;

import static io.incumbent.cli.output.JsonFields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.cli.client.ApiClient;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.client.ElectionSource;
import io.incumbent.cli.client.InstanceNames;
import io.incumbent.cli.http.Listener;
import io.incumbent.cli.output.HistoryFormatter;
import io.incumbent.cli.output.InstanceFormatter;
import io.incumbent.cli.output.StatusFormatter;
import io.incumbent.cli.syntax.Command;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Implements {@code status}, {@code instances} and {@code history}, which only display what the server computes. */
public record InspectCommands(Invocation invocation) {

    private static final List<String> HISTORY_OPTIONS =
            List.of(Options.INSTANCE, Options.REASON, Options.FROM, Options.TO, Options.LIMIT, Options.CURSOR);

    /**
     * One instance's view of the election.
     *
     * @param leadership the document of {@code GET /leadership}
     * @param model the document of {@code GET /status}, or a missing node if the instance does not provide it
     */
    private record View(JsonNode leadership, JsonNode model) {

        /** Takes the leader from the status model, or from the instance itself if the model does not know. */
        Optional<String> leader() {
            boolean modelKnows = model.has("leader") && !text(model, "state").equals("unknown");
            var source = modelKnows ? model : leadership;
            return Optional.ofNullable(source.path("leader").path("instance").textValue());
        }

        JsonNode json() {
            ObjectNode json = leadership.deepCopy();
            return model.isMissingNode() ? json : json.set("status", model);
        }
    }

    public int runOverHttp(List<ApiClient> clients) {
        if (invocation.command() == Command.STATUS) {
            return printStatus(collectViews(clients));
        }
        var first = clients.getFirst();
        return printList(first, first.leadership().path("paused").asBoolean());
    }

    /** Runs the command directly against the database, without querying an instance. */
    public int run(ElectionSource source) {
        var model = source.status();
        boolean paused = model.hasNonNull("pause");
        if (invocation.command() == Command.STATUS) {
            // The other fields of GET /leadership describe the instance that responds, and there is none.
            var leadership = JsonNodeFactory.instance.objectNode().put("paused", paused);
            List.of("group", "leader", "pause", "asOf", "worstCaseFailoverMillis")
                    .forEach(field -> leadership.set(field, model.get(field)));
            return printStatus(List.of(new View(leadership, model)));
        }
        return printList(source, paused);
    }

    private List<View> collectViews(List<ApiClient> clients) {
        var views = new ArrayList<View>();
        for (var client : clients) {
            switch (client.listener()) {
                case Listener.Instance _ -> views.add(new View(client.leadership(), fetchModel(client)));
                case Listener.Unusable(var kind, var reason)
                when kind == Listener.Kind.OTHER_GROUP -> throw new CommandFailure(ExitCode.FAILURE, reason);
                case Listener.Unusable unusable -> invocation.warn(unusable.reason());
            }
        }
        return views;
    }

    /** If the request is denied or fails, only the instance's own view is shown. */
    private JsonNode fetchModel(ApiClient client) {
        try {
            var response = client.fetch("/status");
            if (response.json().has("title") && response.status() == HttpURLConnection.HTTP_OK) {
                return response.json();
            }
            if (response.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
                invocation.warn(client.explain(response));
            } else if (response.status() == HttpURLConnection.HTTP_UNAUTHORIZED && !invocation.wantsJson()) {
                invocation.warn("the status of the whole group is omitted. " + client.explain(response));
            }
        } catch (CommandFailure e) {
            invocation.warn(e.reason());
        }
        return MissingNode.getInstance();
    }

    private int printStatus(List<View> views) {
        if (views.isEmpty()) {
            return ExitCode.UNREACHABLE;
        }
        if (invocation.wantsJson()) {
            views.forEach(view -> invocation.out().println(view.json()));
        } else {
            invocation.out().print(statusText(views));
        }
        long leaders = views.stream()
                .flatMap(view -> view.leader().stream())
                .distinct()
                .count();
        if (leaders > 1) {
            invocation.warn("the instances report different leaders. Leadership may have changed between the requests;"
                    + " try again.");
            return ExitCode.FAILURE;
        }
        return leaders == 0 ? ExitCode.NO_LEADER : ExitCode.SUCCESS;
    }

    private String statusText(List<View> views) {
        var model = views.stream()
                .map(View::model)
                .filter(candidate -> !candidate.isMissingNode())
                .findFirst()
                .orElse(MissingNode.getInstance());
        var instances = model.path("instances");
        var table = invocation.urls().size() > 1 || instances.isEmpty()
                ? InstanceFormatter.views(views.stream().map(View::leadership).toList())
                : InstanceFormatter.instances(instances);
        // The summary names the group of the model. Without --group, the other instances may be in other groups.
        var otherGroups = views.stream()
                .map(view -> text(view.leadership(), "group"))
                .distinct()
                .filter(group -> !group.equals(model.path("group").textValue()))
                .map(StatusFormatter::groupLine)
                .collect(Collectors.joining());
        return StatusFormatter.summary(model) + otherGroups + table;
    }

    private int printList(ElectionSource source, boolean paused) {
        if (invocation.command() == Command.INSTANCES) {
            if (paused) {
                invocation.warn("automatic failover is paused. If the leader crashes, no standby will take over.");
            }
            invocation.printGroupOfList(source.group());
            var instances = source.instances(invocation
                    .option(Options.STALE_AFTER, Duration.class)
                    .map(age -> Map.of("stale-after", age.toMillis() + "ms"))
                    .orElse(Map.of()));
            invocation.print(instances, InstanceFormatter.instances(instances));
        } else {
            invocation.printGroupOfList(source.group());
            var parameters = Page.parameters(invocation, HISTORY_OPTIONS);
            parameters.computeIfPresent("instance", (_, name) -> historyInstance(source, name));
            var page = source.history(parameters);
            Page.print(invocation, page, HistoryFormatter.history(page));
        }
        return ExitCode.SUCCESS;
    }

    /**
     * Resolves a name to an instance ID. An unknown name is an error, but an unknown ID is returned unchanged, because
     * the history outlives the list of instances. Reading that list may need more permissions than reading the history.
     * If the list cannot be read, any value is returned unchanged.
     */
    private static String historyInstance(ElectionSource source, String name) {
        boolean looksLikeId = name.matches(".*-[0-9a-f]{8}"); // Such as web-1-319bf855.
        return InstanceNames.tryRead(source)
                .map(names -> looksLikeId ? names.find(name).orElse(name) : names.resolve(name))
                .orElse(name);
    }
}
