package io.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailAfterTest {

    private final Exception broken = new IOException("broken");

    @Test
    void failsOnlyAfterConsecutiveExceptionsOfOneMethod() throws Exception {
        var method = method(2);
        try (var test = TestTerm.open(1)) {
            fail(method, broken);
            method.call(this, Optional::empty);
            fail(method, broken);
            method(2).call(this, Optional::empty);
            assertThat(test.term().isActive()).isTrue();
            fail(method, new NoClassDefFoundError());
            assertThat(test.term().hasFailed()).isTrue();
        }
    }

    @Test
    void countsEachTermSeparatelyAndRecursiveCallsOnce() throws Exception {
        var method = method(2);
        for (int term = 1; term <= 2; term++) {
            try (var test = TestTerm.open(term)) {
                assertThatThrownBy(() -> method.call(
                                this,
                                () -> method.call(this, () -> {
                                    throw broken;
                                })))
                        .isSameAs(broken);
                assertThat(test.term().isActive()).isTrue();
            }
        }
    }

    @Test
    void ignoresStaleTermsAndRequestedStops() throws Exception {
        try (var test = TestTerm.open(1)) {
            fail(method(1), new FenceException(new StaleTermException(new SQLException("stale"))));
            test.stop();
            fail(method(1), new InterruptedException());
            assertThat(test.term().hasFailed()).isFalse();
        }
    }

    @Test
    void zeroTurnsItOffAndNegativeLimitIsRejected() throws Exception {
        try (var test = TestTerm.open(1)) {
            fail(method(0), broken);
            assertThat(test.term().isActive()).isTrue();
        }
        assertThatThrownBy(() -> method(-1)).hasMessageContaining("failAfter is -1");
    }

    private void fail(GatedMethod method, Throwable failure) {
        assertThatThrownBy(() -> method.call(this, () -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }

    private static GatedMethod method(int failAfter) throws NoSuchMethodException {
        var options = new GatedMethod.Options(false, false, false, failAfter);
        return new GatedMethod(new LeaderGate(), Runnable.class, Runnable.class.getMethod("run"), options);
    }
}
