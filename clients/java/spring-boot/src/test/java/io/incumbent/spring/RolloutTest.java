package io.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.client.Term;
import io.incumbent.client.testing.RealInstance;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Sends SIGTERM to an application that has none of the module's optional dependencies. */
@Timeout(300)
class RolloutTest {

    private static final Pattern OPTIONAL_LIBRARY = Pattern.compile(
            "(actuator|health|micrometer-(core|metrics)|boot-micrometer|jdbc|jpa|orm|hibernate|spring-tx"
                    + "|transaction|data-|persistence|sql|jms|activemq)[^/]*$");

    @EnableAutoConfiguration
    static class Application {

        public static void main(String[] arguments) throws IOException {
            SpringApplication.run(Application.class, arguments);
            System.in.readAllBytes();
        }

        @LeaderOnly(runOnElection = true)
        void longJob() {
            await().forever().until(() -> Logger.getLogger("").getHandlers().length == 0);
            await().forever().until(Term.current()::isActive, active -> !active);
            Term.current().fail(new IllegalStateException("after the logging was reset"));
        }
    }

    @Test
    void warnsAboutALongJobAndKeepsLoggingDuringTheShutdown(@TempDir Path directory) throws Exception {
        var log = directory.resolve("log");
        var classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(OPTIONAL_LIBRARY.asPredicate().negate())
                .collect(Collectors.joining(File.pathSeparator));
        var process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        Application.class.getName(),
                        "--incumbent.application.socket="
                                + RealInstance.shared().socket())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(RealInstance.TIMEOUT)
                    .until(() -> !process.isAlive() || Files.readString(log).contains("has run for longer"));
            process.toHandle().destroy();
            process.waitFor();
            assertThat(log)
                    .content()
                    .containsOnlyOnce("has run for longer")
                    .containsSubsequence(
                            "Attached to Incumbent",
                            "is active in term",
                            "longJob has run for longer than the stop timeout of 500 ms. A handover waits",
                            "incumbent.application.stop-timeout",
                            "WARNING io.incumbent.client - The work failed while",
                            "has stopped because the session is closing",
                            "Detached");
        } finally {
            process.destroyForcibly();
        }
    }
}
