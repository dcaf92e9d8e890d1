package io.incumbent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies that the checkout satisfies the baselines in {@code src/test/resources/released}. */
class ReleasedInterfacesTest {

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"PYTHON_CLIENT", "GO_CLIENT"})
    void isBackwardCompatible(ReleasedInterface released) throws Exception {
        assertThat(released.brokenEntries())
                .as("broken entries of %s", released.baseline().file())
                .isEmpty();
    }
}
