package io.incumbent;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Keeps starting processes while the tests of {@code make test SUITE=repeat} run. This exposes two causes of flaky
 * tests: a starting process briefly inherits every socket and file of this JVM, and a starting JVM competes for the
 * CPU.
 */
final class StartingProcesses {

    private StartingProcesses() {}

    static void startIfRequested() {
        if (Boolean.getBoolean("incumbent.starting-processes")) {
            keepStarting("true");
            keepStarting(System.getProperty("java.home") + "/bin/java", "-Xshare:off", "-version");
        }
    }

    private static void keepStarting(String... command) {
        var builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        Thread.ofPlatform().daemon().name("starting-processes").start(() -> {
            try {
                while (true) {
                    builder.start().waitFor();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
