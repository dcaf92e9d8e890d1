package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseLocationTest {

    private static final String FINGERPRINT =
            location("postgres://app:secret@db/shop", null, "incumbent").fingerprint("web-1");

    @ParameterizedTest
    @CsvSource({
        "true, , , ",
        "true, postgres://app:other@db/shop?sslmode=require, , ",
        "true, jdbc:postgresql://db/shop?password=x&user=app, , incumbent",
        "false, postgres://app@db/payroll, , ",
        "false, postgres://app@db/shop?host=other, , ",
        "false, postgres://app@db/shop?currentSchema=other, , ",
        "false, postgres://other@db/shop, , ",
        "false, , other, ",
        "false, , , other"
    })
    void comparesEverySpecifiedSettingThatSelectsTables(
            boolean same, @Nullable String url, @Nullable String schema, @Nullable String user) {
        assertThat(location(url, schema, user).matches("web-1", FINGERPRINT)).isEqualTo(same);
    }

    @Test
    void instanceWithoutFingerprintMatchesOnlyIfNoDatabaseIsNamed() {
        assertThat(location(null, null, null).matches("web-1", "")).isTrue();
        assertThat(location("postgres://db/shop", null, null).matches("web-1", ""))
                .isFalse();
    }

    private static DatabaseLocation location(@Nullable String url, @Nullable String schema, @Nullable String user) {
        return new DatabaseLocation(Optional.ofNullable(url), Optional.ofNullable(schema), Optional.ofNullable(user));
    }
}
