package io.incumbent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies the baselines that {@link ReleasedInterfacesTest} leaves out because they need Python or Go. */
@Tag("programs")
class ReleasedClientsTest {

    @ParameterizedTest
    @EnumSource(names = {"PYTHON_CLIENT", "GO_CLIENT"})
    void isBackwardCompatible(ReleasedInterface released) throws Exception {
        assertThat(released.brokenEntries())
                .as("broken entries of %s", released.baseline().file())
                .isEmpty();
    }
}
