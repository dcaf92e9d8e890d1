package io.incumbent.run.portable;

import io.incumbent.platform.config.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.graalvm.nativeimage.hosted.Feature;
import org.graalvm.nativeimage.hosted.RuntimeResourceAccess;

/** Compiles {@code portable/entry.c} into a resource. It runs inside the native compiler, which needs gcc anyway. */
public final class EntryPointFeature implements Feature {

    private static final String COMPILER = "gcc -static -nostdlib -ffreestanding -fno-stack-protector -O1 -s -x c - -o";

    @Override
    public boolean isInConfiguration(IsInConfigurationAccess access) {
        return "Linux".equals(System.getProperty("os.name"))
                && List.of("amd64", "aarch64").contains(System.getProperty("os.arch"));
    }

    @Override
    public void beforeAnalysis(BeforeAnalysisAccess access) {
        try {
            RuntimeResourceAccess.addResource(getClass().getModule(), PortableCopy.ENTRY_POINT, compile());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("Cannot compile the entry point for incumbent copy-to", e);
        }
    }

    private static byte[] compile() throws IOException, InterruptedException {
        var output = Files.createTempFile("incumbent-entry", "");
        try {
            var command = new ArrayList<>(List.of(COMPILER.split(" ", -1)));
            command.add(output.toString());
            var compiler = new ProcessBuilder(command).redirectErrorStream(true).start();
            try (var input = compiler.outputWriter(StandardCharsets.UTF_8)) {
                input.write(Resources.readString("/portable/entry.c"));
            }
            var messages = compiler.inputReader(StandardCharsets.UTF_8).readAllAsString();
            if (compiler.waitFor() != 0) {
                throw new IOException(messages);
            }
            return Files.readAllBytes(output);
        } finally {
            Files.deleteIfExists(output);
        }
    }
}
