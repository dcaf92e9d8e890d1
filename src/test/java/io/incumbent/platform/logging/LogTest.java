package io.incumbent.platform.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.documentation.Document;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogTest {

    /**
     * Fails if one of these classes is moved to another package, because that would change its documented log category.
     */
    @ParameterizedTest
    @CsvSource({
        "io.incumbent.webhook.intake.write.SignalWriter, io.incumbent.intake",
        "io.incumbent.webhook.dispatch.delivery.HttpDelivery, io.incumbent.dispatch"
    })
    void keepsDocumentedCategories(Class<?> type, String category) {
        assertThat(Log.category(type.getName())).startsWith(category + ".");
        assertThat(Document.read(Path.of("docs/operations/monitoring.md")).text())
                .contains("quarkus.log.category.\"" + category + "\".level");
    }

    @ParameterizedTest
    @CsvSource({
        "io.incumbent.election.monitoring.LeadershipLog, io.incumbent.coordinator.LeadershipLog",
        "io.incumbent.platform.loop.Loop, io.incumbent.loop.Loop",
        "io.incumbent.webhook.dispatch, io.incumbent.dispatch",
        "io.incumbent.api.http.ErrorHandler, io.incumbent.api.http.ErrorHandler",
        "io.agroal.pool, io.agroal.pool"
    })
    void omitsTopLevelPackageFromCategory(String name, String category) {
        assertThat(Log.category(name)).isEqualTo(category);
    }

    @Test
    void passesTextAndFieldsToHandlers() {
        var fields = new ArrayList<Map<String, String>>();
        var filter = new LogFilter(true);
        try (var capture = new LogCapture("io.incumbent.logging.LogTest")) {
            // JBoss LogManager keeps the log parameters only if the handler uses one of its own formatters.
            capture.setFormatter(new PatternFormatter("%s"));
            capture.setFilter(record -> filter.isLoggable(record) && fields.add(((ExtLogRecord) record).getMdcCopy()));

            Log.of(LogTest.class).warn(LogMessage.of("100% {0}").with("term", 7));
            Log.of(LogTest.class).warn("plain %s a=1");

            assertThat(capture.lines()).containsExactly("WARN 100% {0} term=7", "WARN plain %s a=1");
        }
        assertThat(fields).containsExactly(Map.of("term", "7"), Map.of());
    }
}
