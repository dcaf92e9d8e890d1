package io.incumbent.documentation;

import io.incumbent.kubernetes.CommandOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The hosts, stores and mail server that the guides assume. See {@code src/test/docker/guide-hosts}. */
final class GuideHosts implements AutoCloseable {

    private final String name = UUID.randomUUID().toString().substring(0, 8);

    void start() {
        script("", "up", System.getProperty("incumbent.archive")).expectSuccess();
    }

    /** Runs a block on each host in turn, with real passwords in place of the placeholders. */
    void run(String block, String... hosts) {
        for (var host : hosts) {
            runWithInput("", block, host).expectSuccess();
        }
    }

    /** Returns the output of a block, even if the block fails. */
    String output(String block, String host) {
        return runWithInput("", block, host).combinedOutput();
    }

    CommandOutput runWithInput(String input, String block, String host) {
        var commands = block.replace("'DATABASE_PASSWORD'", "'database-$ecret'")
                .replace("'REDIS_PASSWORD'", "'redis-secret'")
                .replace("'WEBHOOK_SECRET'", "'webhook-secret'");
        return script(input, "run", host, commands);
    }

    String mail() {
        return script("", "mail").expectSuccess();
    }

    private CommandOutput script(String input, String subcommand, String... arguments) {
        var command = new ArrayList<>(List.of("src/test/docker/guide-hosts", subcommand, name));
        command.addAll(List.of(arguments));
        return CommandOutput.of(command, input);
    }

    @Override
    public void close() {
        script("", "down").expectSuccess();
    }
}
