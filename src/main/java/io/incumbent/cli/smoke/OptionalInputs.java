package io.incumbent.cli.smoke;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The variables and directories in {@code SMOKE_TEST_OPTIONAL}, which the new pods will have, but a pre-upgrade hook
 * may lack. The upgrade itself may create a Secret, and the hook does not mount persistent volumes.
 */
public final class OptionalInputs {

    private OptionalInputs() {}

    /** Returns the optional variables that are unset, and the missing files in optional directories that are in use. */
    public static List<String> findMissing(Map<String, String> environment) {
        return new SmokeTestSettings(environment)
                .listVariable("SMOKE_TEST_OPTIONAL").stream()
                        .flatMap(input -> input.startsWith("/")
                                ? missingFiles(Path.of(input), environment)
                                : Stream.of(input).filter(name -> !environment.containsKey(name)))
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** A path can be the whole value of a setting, or a part of it, as in the {@code sslrootcert} of a URL. */
    private static Stream<String> missingFiles(Path directory, Map<String, String> environment) {
        return environment.entrySet().stream()
                .filter(variable -> variable.getKey().matches("(?i)(incumbent|quarkus)[._].*"))
                .flatMap(variable -> Stream.of(variable.getValue().split("file:(//)?|[,=&]", -1)))
                .filter(text -> (text + "/").startsWith(directory + "/") && !Files.isRegularFile(Path.of(text)));
    }
}
