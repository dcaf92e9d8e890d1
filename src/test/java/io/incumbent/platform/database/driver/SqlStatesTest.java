package io.incumbent.platform.database.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlStatesTest {

    /** Covers every SQLSTATE class and individual code that the program depends on, as well as neighboring codes. */
    @ParameterizedTest
    @CsvSource(
            nullValues = "none",
            value = {
                "none,  connectionLost transient commitUnknown",
                "'',    connectionLost transient commitUnknown",
                "0,     -",
                "08006, connectionLost transient commitUnknown",
                "08P01, connectionLost transient commitUnknown",
                "22021, dataError",
                "23514, dataError",
                "23505, dataError conflict",
                "25001, -",
                "25006, connectionLost transient",
                "25P03, transient",
                "25P04, transient",
                "40001, -",
                "40P01, transient conflict",
                "42P01, -",
                "53300, transient",
                "54000, dataError",
                "54001, dataError",
                "54011, dataError",
                "54023, dataError",
                "55000, -",
                "55P03, transient",
                "57014, transient commitUnknown",
                "57P01, connectionLost transient commitUnknown",
                "57P05, connectionLost transient commitUnknown",
                "58030, commitUnknown",
                "XX000, commitUnknown",
            })
    void classifiesSqlStatesAsDocumentedByPostgresql(@Nullable String state, String expectedCategories) {
        var error = new SQLException("no", state);
        var categories = new ArrayList<String>();
        if (SqlStates.isConnectionLost(error)) {
            categories.add("connectionLost");
        }
        if (SqlStates.isTransient(error)) {
            categories.add("transient");
        }
        if (SqlStates.isDataError(error)) {
            categories.add("dataError");
        }
        if (SqlStates.isConflict(error)) {
            categories.add("conflict");
        }
        if (SqlStates.isCommitOutcomeUnknown(error)) {
            categories.add("commitUnknown");
        }

        assertThat(categories.isEmpty() ? "-" : String.join(" ", categories)).isEqualTo(expectedCategories);
    }
}
