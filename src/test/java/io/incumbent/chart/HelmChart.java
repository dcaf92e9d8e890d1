package io.incumbent.chart;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Runs Helm on the chart without contacting a cluster. The {@code HELM} variable overrides the executable. */
final class HelmChart {

    private static final String HELM = System.getenv().getOrDefault("HELM", "helm");
    private static final YAMLMapper YAML = new YAMLMapper();

    /** Passed explicitly, because some Helm builds default to a Kubernetes version that the chart does not support. */
    private static final List<String> KUBE_VERSION = List.of("--kube-version", "1.34.0");

    private static final Map<List<String>, Manifests> RENDER_CACHE = new ConcurrentHashMap<>();

    /** The exit code of Helm, and its combined standard output and standard error. */
    record Outcome(int exitCode, String output) {}

    private HelmChart() {}

    static Outcome lint(Path values) throws IOException, InterruptedException {
        return run(Stream.concat(
                Stream.of("lint", "--strict", ChartValues.CHART.toString(), "--values", values.toString()),
                KUBE_VERSION.stream()));
    }

    /** Runs {@code helm template} for the release {@code demo} in the namespace {@code web}. */
    static Outcome template(List<String> arguments) throws IOException, InterruptedException {
        return template(ChartValues.CHART, arguments);
    }

    static Outcome template(Path chart, List<String> arguments) throws IOException, InterruptedException {
        return template(chart, "demo", "web", arguments);
    }

    private static Outcome template(Path chart, String release, String namespace, List<String> arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("template", release, chart.toString(), "--namespace", namespace));
        command.addAll(KUBE_VERSION);
        command.addAll(arguments);
        return run(command.stream());
    }

    /** Renders the chart. The result is cached, so tests that use the same arguments share it. */
    static Manifests render(List<String> arguments) throws IOException, InterruptedException {
        var cached = RENDER_CACHE.get(arguments);
        if (cached == null) {
            cached = renderUncached(arguments);
            RENDER_CACHE.put(List.copyOf(arguments), cached);
        }
        return cached;
    }

    static Manifests renderUncached(List<String> arguments) throws IOException, InterruptedException {
        return new Manifests(parseObjects(template(arguments)));
    }

    /** Renders another chart directory or a packaged chart. */
    static Manifests render(Path chart, List<String> arguments) throws IOException, InterruptedException {
        return new Manifests(parseObjects(template(chart, arguments)));
    }

    /** Renders the chart with the given name for both the release and its namespace. */
    static Manifests renderRelease(String name, List<String> arguments) throws IOException, InterruptedException {
        return new Manifests(parseObjects(template(ChartValues.CHART, name, name, arguments)));
    }

    static Manifests render(Path values) throws IOException, InterruptedException {
        return render(List.of("--values", values.toString()));
    }

    /**
     * Renders the release notes. {@code helm template} omits them, so this method copies the chart and turns the notes
     * into a regular template.
     */
    static String notes(Path chartCopy, List<String> arguments) throws IOException, InterruptedException {
        copyTo(chartCopy);
        var notes = chartCopy.resolve("templates/NOTES.txt");
        Files.writeString(
                chartCopy.resolve("templates/notes.yaml"),
                "{{- define \"notes\" }}" + Files.readString(notes)
                        + "{{ end }}\nnotes: {{ include \"notes\" . | quote }}\n");
        Files.delete(notes);
        var notesArguments = new ArrayList<>(arguments);
        notesArguments.addAll(List.of("--show-only", "templates/notes.yaml"));
        return parseObjects(template(chartCopy, notesArguments))
                .getFirst()
                .path("notes")
                .asText();
    }

    static void copyTo(Path chartCopy) throws IOException {
        try (var files = Files.walk(ChartValues.CHART)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var target =
                        chartCopy.resolve(ChartValues.CHART.relativize(file).toString());
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
    }

    /** Generates a new chart with {@code helm create}. */
    static void create(Path directory) throws IOException, InterruptedException {
        requireSuccess(run(Stream.of("create", directory.toString())));
    }

    static List<JsonNode> parseObjects(Outcome outcome) throws IOException {
        requireSuccess(outcome);
        var parser = YAML.getFactory().createParser(outcome.output());
        return YAML.readValues(parser, JsonNode.class).readAll().stream()
                .filter(JsonNode::isObject)
                .toList();
    }

    private static void requireSuccess(Outcome outcome) {
        if (outcome.exitCode() != 0) {
            throw new AssertionError(outcome.output());
        }
    }

    private static Outcome run(Stream<String> arguments) throws IOException, InterruptedException {
        var command = Stream.concat(Stream.of(HELM), arguments).toList();
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }

    static String toYaml(JsonNode node) {
        try {
            return YAML.writeValueAsString(node);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }
}
