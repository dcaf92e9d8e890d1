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
                "none,  lost passing commitUnknown",
                "'',    lost passing commitUnknown",
                "0,     -",
                "08006, lost passing commitUnknown",
                "08P01, lost passing commitUnknown",
                "22021, data",
                "23514, data",
                "23505, data conflict",
                "25001, -",
                "25006, lost passing",
                "25P03, passing",
                "25P04, passing",
                "40001, -",
                "40P01, passing conflict",
                "42P01, -",
                "53300, passing",
                "54000, data",
                "54001, data",
                "54011, data",
                "54023, data",
                "55000, -",
                "55P03, passing",
                "57014, passing commitUnknown",
                "57P01, lost passing commitUnknown",
                "57P05, lost passing commitUnknown",
                "58030, commitUnknown",
                "XX000, commitUnknown",
            })
    void classifiesSqlStatesAsDocumentedByPostgresql(@Nullable String state, String expectedCategories) {
        var error = new SQLException("no", state);
        var categories = new ArrayList<String>();
        if (SqlStates.isConnectionLost(error)) {
            categories.add("lost");
        }
        if (SqlStates.isTransient(error)) {
            categories.add("passing");
        }
        if (SqlStates.isDataError(error)) {
            categories.add("data");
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
