package io.incumbent.cli.syntax;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Creates the picocli specification for each type of option and positional argument. */
final class ArgSpecs {

    private ArgSpecs() {}

    static ArgSpec positional(String label, boolean required, String description) {
        return positional(0, label, required, description);
    }

    static ArgSpec positional(int index, String label, boolean required, String description) {
        return PositionalParamSpec.builder()
                .paramLabel(label)
                .description(description)
                .type(String.class)
                .index(String.valueOf(index))
                .arity(required ? "1" : "0..1")
                .required(required)
                .build();
    }

    static ArgSpec positionals(String label, String description) {
        return PositionalParamSpec.builder()
                .paramLabel(label)
                .hideParamSyntax(true)
                .description(description)
                .type(List.class)
                .auxiliaryTypes(String.class)
                .index("0..*")
                .arity("0..*")
                .build();
    }

    static OptionSpec flag(String name, String description) {
        return OptionSpec.builder(name).arity("0").description(description).build();
    }

    static OptionSpec text(String name, String label, String description) {
        return option(name, label, String.class, text -> text, description);
    }

    static OptionSpec file(String name, String description) {
        return option(name, "FILE", Path.class, Path::of, description);
    }

    static OptionSpec files(String name, String description) {
        return OptionSpec.builder(name)
                .paramLabel("FILE")
                .description(description)
                .type(List.class)
                .auxiliaryTypes(Path.class)
                .converters(Path::of)
                .build();
    }

    /** Creates an option that can be repeated. Its value is a list of strings. */
    static OptionSpec repeated(String name, String label, ITypeConverter<String> converter, String description) {
        return OptionSpec.builder(name)
                .paramLabel(label)
                .description(description)
                .type(List.class)
                .auxiliaryTypes(String.class)
                .converters(converter)
                .build();
    }

    static OptionSpec time(String name, String description) {
        return option(name, "TIME", Instant.class, OptionValues::time, description);
    }

    static OptionSpec duration(String name, Duration min, Duration max, String description) {
        return option(name, "DURATION", Duration.class, text -> OptionValues.duration(text, min, max), description);
    }

    static OptionSpec integer(String name, String label, int min, int max, String description) {
        return option(name, label, Integer.class, text -> (int) OptionValues.integer(text, min, max), description);
    }

    static OptionSpec choice(String name, String label, String description, List<String> choices) {
        return choiceBuilder(name, label, description, choices).build();
    }

    static OptionSpec.Builder choiceBuilder(String name, String label, String description, List<String> choices) {
        return builder(name, label, String.class, text -> OptionValues.choice(text, choices))
                .completionCandidates(choices)
                .description(description + ": " + OptionValues.list(choices) + ".");
    }

    static <T> OptionSpec option(
            String name, String label, Class<T> type, ITypeConverter<T> converter, String description) {
        return builder(name, label, type, converter).description(description).build();
    }

    private static <T> OptionSpec.Builder builder(
            String name, String label, Class<T> type, ITypeConverter<T> converter) {
        return OptionSpec.builder(name).paramLabel(label).type(type).converters(converter);
    }
}
