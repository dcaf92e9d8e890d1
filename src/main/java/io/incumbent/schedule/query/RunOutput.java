package io.incumbent.schedule.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.platform.logging.LogText;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code GET /runs/{id}/output}. The fields are documented in META-INF/openapi.yaml.
 *
 * @param output the end of what the job printed, as text that is safe to display, or null if it is not stored
 * @param omittedBytes how many bytes the job printed before that
 */
@RegisterForReflection
@JsonInclude(JsonInclude.Include.ALWAYS)
public record RunOutput(Run run, @Nullable String output, long omittedBytes) {

    static RunOutput read(Run run, ResultSet row) throws SQLException {
        var stored = row.getBytes("output");
        var printed = row.getObject("output_bytes", Long.class);
        if (stored == null) {
            return new RunOutput(run, Long.valueOf(0).equals(printed) ? "" : null, 0);
        }
        long omitted = printed == null ? 0 : Math.max(0, printed - stored.length);
        return new RunOutput(run, LogText.printableLines(new String(stored, UTF_8)), omitted);
    }
}
