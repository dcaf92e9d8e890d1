package io.incumbent.chart;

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

    static ApplicationChart create(Path parent) throws IOException, InterruptedException {
        var chart = new ApplicationChart(parent.resolve("orders"));
        HelmChart.create(chart.directory);
        HelmChart.copyTo(chart.directory.resolve("charts/incumbent"));
        chart.followGuide();
        return chart;
    }

    /** Edits the generated chart, and saves the guide's values. */
    public void followGuide() throws IOException {
        var dependency = guideBlock("# Chart.yaml");
        var wrapper = guideBlock("# " + DEPLOYMENT);
        edit("Chart.yaml", text -> text + dependency);
        edit(DEPLOYMENT, text -> wrapper.replace("# ... your template, unchanged ...", text));
        Files.delete(directory.resolve("templates/service.yaml"));
        Files.writeString(guideValues(), guideBlock("# values.yaml"));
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

    Manifests render(String... values) throws IOException, InterruptedException {
        return new Manifests(HelmChart.parseObjects(template(values)));
    }
}
