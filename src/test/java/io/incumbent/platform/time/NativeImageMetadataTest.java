package io.incumbent.platform.time;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.incumbent.platform.os.Kernel;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/**
 * Checks the native image metadata, which registers the foreign function downcalls and lists the classes to initialize
 * at run time. If the {@code clock_gettime} downcall were missing, the native image would log a warning and fall back
 * to {@link System#nanoTime()}.
 */
class NativeImageMetadataTest {

    private static final Path METADATA_DIRECTORY =
            Path.of("src/main/resources/META-INF/native-image/io.incumbent/incumbent");

    @Test
    void registeredDowncallsMatchDescriptorsInCode() throws IOException {
        var downcalls = new JsonMapper()
                .readTree(
                        METADATA_DIRECTORY.resolve("reachability-metadata.json").toFile())
                .at("/foreign/downcalls");

        assertThat(downcalls).hasSize(2).first().satisfies(call -> {
            assertThat(descriptor(call)).isEqualTo(BootTimeTicker.CLOCK_GETTIME);
            assertThat(call.at("/options/critical/allowHeapAccess").asBoolean()).isTrue();
        });
        assertThat(descriptor(downcalls.get(1))).isEqualTo(Kernel.descriptor());
    }

    @Test
    void tickerAndDnsCachePolicyAreInitializedAtRunTime() throws Exception {
        var properties = new Properties();
        try (var file = Files.newBufferedReader(METADATA_DIRECTORY.resolve("native-image.properties"))) {
            properties.load(file);
        }

        assertThat(properties.getProperty("Args").split(" "))
                .contains("--initialize-at-run-time=" + BootTimeTicker.class.getName() + ","
                        + Class.forName("sun.net.InetAddressCachePolicy").getName());
    }

    private static FunctionDescriptor descriptor(JsonNode call) {
        var parameters = new ArrayList<MemoryLayout>();
        call.path("parameterTypes").forEach(type -> parameters.add(layout(type)));
        return FunctionDescriptor.of(layout(call.path("returnType")), parameters.toArray(MemoryLayout[]::new));
    }

    private static MemoryLayout layout(JsonNode type) {
        return Objects.requireNonNull(Linker.nativeLinker().canonicalLayouts().get(type.asText()), type.asText());
    }
}
