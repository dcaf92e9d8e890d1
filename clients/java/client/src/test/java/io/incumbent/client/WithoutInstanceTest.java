package io.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WithoutInstanceTest {

    private final BlockingQueue<Term> stopped = new LinkedBlockingQueue<>();
    private final Session.Builder builder = Session.builder().alwaysActive(true).onStop(stopped::add);

    @Test
    void alwaysActiveSessionWarnsAndRestartsFailedWork() {
        try (var log = new ClientLog();
                var session = builder.attach()) {
            var first = session.currentTerm().orElseThrow();
            assertThat(first.number()).isZero();
            assertThat(log.matching("WARNING The always-active mode is on")).hasSize(1);
            first.fail(new IllegalStateException("out of order"));
            assertThat(RealInstance.awaitTerm(session)).isNotSameAs(first);
        }
        assertThat(stopped).hasSize(2);
    }

    @Test
    void socketMustBeConfiguredButNeedNotExist() {
        assertThatThrownBy(builder.alwaysActive(false)::attach)
                .hasMessageContainingAll("INCUMBENT_APPLICATION_SOCKET", "INCUMBENT_APPLICATION_ALWAYS_ACTIVE");
        builder.socket(Path.of("missing")).attach().close();
    }

    @Test
    void alwaysActiveModeRejectsASocket() {
        assertThatThrownBy(builder.socket(Path.of("s"))::attach)
                .hasMessageContaining("would make every replica active");
    }

    @Test
    void alwaysActiveSettingMustBeABoolean() {
        assertThatThrownBy(() -> new LeaderGate().attachWithProperties(key -> Optional.of("yes")))
                .hasMessageContaining("must be true or false");
    }

    @Test
    void testTermIsCurrentUntilItIsClosed() {
        try (var test = TestTerm.open(7)) {
            assertThat(new LeaderGate().run(() -> Term.current().number())).contains(7L);
            assertThat(test.term().isActive()).isTrue();
            test.stop();
            assertThat(Term.current().isActive()).isFalse();
        }
        assertThatThrownBy(Term::current).hasMessageContaining("open a TestTerm");
    }
}
