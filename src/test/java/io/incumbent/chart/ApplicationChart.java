package io.incumbent.chart;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.documentation.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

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
        followGuide("session.yaml");
        addValues(guideBlock("# leader-service.yaml"));
        addValues("incumbent: {ports: {proxyName: ''}}");
        Files.delete(directory.resolve(SERVICE));
        edit(NOTES, text -> text.replace("(include (print .Template.BasePath \"/service.yaml\") .)", ""));
    }

    /** Edits the generated chart, and saves the guide's values with {@code run.yaml} or {@code session.yaml}. */
    public void followGuide(String secondFile) throws IOException {
        var dependency = guideBlock("# Chart.yaml");
        var wrapper = guideBlock("# " + DEPLOYMENT);
        edit("Chart.yaml", text -> text + dependency);
        edit(DEPLOYMENT, text -> wrapper.replace("# ... your template, unchanged ...", text));
        var service = guideBlock("# " + SERVICE);
        var notes = guideBlock("{{ include \"incumbent.warnings");
        edit(SERVICE, text -> text.replace("  selector:\n", service.replaceFirst("(?s).*\nspec:\n", "")));
        edit(NOTES, text -> text + notes);
        Files.writeString(guideValues(), guideBlock("# values.yaml"));
        addValues(guideBlock("# " + secondFile));
    }

    /** Merges YAML into the saved values. Lists are concatenated. */
    public void addValues(String yaml) throws IOException {
        var file = guideValues().toFile();
        YAML.writeValue(file, YAML.readerForUpdating(YAML.readTree(file)).readValue(yaml));
    }

    public Path guideValues() {
        return directory.resolve("guide.yaml");
    }

    /** Returns the code block of the guide that starts with the given text. */
    public static String guideBlock(String start) throws IOException {
        return Document.read(Path.of("docs/kubernetes-applications.md")).blockStartingWith(start);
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
