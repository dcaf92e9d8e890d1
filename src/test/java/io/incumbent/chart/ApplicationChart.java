package io.incumbent.chart;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.documentation.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The output of {@code helm create orders}, changed as the guide for applications describes. */
public record ApplicationChart(Path directory) {

    static final String DEPLOYMENT = "templates/deployment.yaml";
    static final String SERVICE = "templates/service.yaml";
    static final String NOTES = "templates/NOTES.txt";

    private static final YAMLMapper YAML = new YAMLMapper();

    /** Generates the chart with Incumbent in its {@code charts} directory, but does not follow the guide yet. */
    static ApplicationChart create(Path parent) throws IOException, InterruptedException {
        var chart = new ApplicationChart(parent.resolve("orders"));
        HelmChart.create(chart.directory);
        HelmChart.copyTo(chart.directory.resolve("charts/incumbent"));
        return chart;
    }

    /** Follows the guide for a session, with {@code applicationService} in place of the chart's Service. */
    public void followGuide() throws IOException {
        attachSession();
        addValues(guideBlock("# leader-service.yaml"));
        addValues("incumbent: {ports: {proxyName: ''}}");
        Files.delete(directory.resolve(SERVICE));
        edit(NOTES, text -> text.replace("(include (print .Template.BasePath \"/service.yaml\") .)", ""));
    }

    /** Edits the generated chart and saves the guide's values, which wrap the command. */
    public void wrapCommand() throws IOException {
        addIncumbent(guideBlock("# Chart.yaml"), guideBlock("# " + DEPLOYMENT), guideBlock("# " + SERVICE));
        var notes = guideBlock("{{ include \"incumbent.warnings");
        edit(NOTES, text -> text + notes);
        Files.writeString(guideValues(), guideBlock("# orders-values.yaml"));
    }

    /** Wraps the command with only the required edits and values. */
    public void wrapWithDefaults() throws IOException {
        var service = Files.readString(directory.resolve(SERVICE));
        addIncumbent(guideBlock("# Chart.yaml"), guideBlock("# " + DEPLOYMENT), guideBlock("# " + SERVICE));
        Files.writeString(directory.resolve(SERVICE), service);
        Files.writeString(
                guideValues(),
                "incumbent: {run: {container: orders, command: [/application]}, stores: {existingSecret: stores}}");
    }

    /** Like {@link #wrapCommand}, but replaces the {@code run} value with a session, as the reference describes. */
    void attachSession() throws IOException {
        wrapCommand();
        edit("guide.yaml", text -> text.replaceFirst("  run: .*\n", ""));
        addValues(guideBlock("# session.yaml"));
    }

    /** Applies the guide's three edits. */
    public void addIncumbent(String dependency, String wrapper, String service) throws IOException {
        edit("Chart.yaml", text -> text + dependency);
        edit(DEPLOYMENT, text -> wrapper.replace("# ... your template, unchanged ...", text));
        edit(SERVICE, text -> text.replace("  selector:\n", service.replaceFirst("(?s).*\nspec:\n", "")));
    }

    /** Merges YAML into the saved values. Lists are concatenated. */
    public void addValues(String yaml) throws IOException {
        var file = guideValues().toFile();
        YAML.writeValue(file, YAML.readerForUpdating(YAML.readTree(file)).readValue(yaml));
    }

    public Path guideValues() {
        return directory.resolve("guide.yaml");
    }

    /** Returns the code block of the guide or its reference page that starts with the given text. */
    public static String guideBlock(String start) throws IOException {
        return Stream.of("docs/guides/kubernetes-image.md", "docs/reference/kubernetes-applications.md")
                .flatMap(page -> Document.read(Path.of(page)).blocks().stream())
                .map(Document.Block::text)
                .filter(block -> block.startsWith(start))
                .findFirst()
                .orElseThrow();
    }

    void edit(String file, UnaryOperator<String> change) throws IOException {
        var path = directory.resolve(file);
        Files.writeString(path, change.apply(Files.readString(path)));
    }

    /** Renders the release {@code demo} with the guide's values, overridden by the given {@code --set} values. */
    HelmChart.Outcome template(String... values) throws IOException, InterruptedException {
        var arguments = new ArrayList<>(List.of("--values", guideValues().toString()));
        for (var value : values) {
            arguments.addAll(List.of("--set", value));
        }
        return HelmChart.template(directory, arguments);
    }

    /** Renders the chart's own release notes, with their line breaks replaced by spaces. */
    String notes(String... values) throws IOException, InterruptedException {
        Files.writeString(
                directory.resolve("templates/notes.yaml"),
                "{{ define \"notes\" }}" + Files.readString(directory.resolve(NOTES))
                        + "{{ end }}\nkind: Notes\nmetadata: {name: notes}\ntext: {{ include \"notes\" . | quote }}\n");
        return render(values).named("Notes", "notes").path("text").asText().replace('\n', ' ');
    }

    Manifests render(String... values) throws IOException, InterruptedException {
        return new Manifests(HelmChart.parseObjects(template(values)));
    }
}
