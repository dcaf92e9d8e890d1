package io.incumbent.api.http;

import static io.incumbent.api.http.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.status.TestLeadershipQueries;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusMock;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class UnexpectedErrorTest {

    @Inject
    TestLeadershipQueries history;

    private final List<LogRecord> logRecords = new CopyOnWriteArrayList<>();
    private final Logger logger = Logger.getLogger(ErrorHandler.class.getName());
    private final Handler logHandler = new Handler() {
        @Override
        public void publish(LogRecord entry) {
            logRecords.add(entry);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void listen() {
        // Use a new rate limit, because another test class may have caused an unexpected error in the last minute.
        QuarkusMock.installMockForType(new ErrorHandler(), ErrorHandler.class);
        logger.addHandler(logHandler);
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(logHandler);
        history.reset();
    }

    @Test
    void logsCauseButReturnsOnlyErrorId() {
        history.failWith(new IllegalStateException("password=hunter2"));

        var response = get("/instances")
                .statusCode(500)
                .contentType(Problem.MEDIA_TYPE)
                .header("Cache-Control", "no-store")
                .extract()
                .asString();

        assertThat(response.toLowerCase(Locale.ROOT)).doesNotContain("hunter2", "exception", "io.incumbent");
        var id = Objects.requireNonNull(new JsonObject(response).getString("id"));
        assertThat(logRecords).singleElement().satisfies(entry -> {
            assertThat(new PatternFormatter("%s").format(entry)).contains("id=" + id);
            assertThat(entry.getThrown()).hasMessage("password=hunter2");
        });
    }
}
