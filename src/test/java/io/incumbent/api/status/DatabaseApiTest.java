package io.incumbent.api.status;

import static io.incumbent.api.http.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.nullValue;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.http.TestHealth;
import io.incumbent.election.TestLeadership;
import io.incumbent.platform.database.connection.PoolState;
import io.incumbent.platform.database.schema.DatabaseStatus;
import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.platform.database.schema.DatabaseStatus.MigrationProgress;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class DatabaseApiTest {

    private static final Instant SINCE = Instant.parse("2026-01-02T03:04:05Z");

    /** The call timeout configured by {@link NoStoresProfile}. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    @Inject
    TestHealth health;

    @Inject
    TestLeadership leadership;

    @BeforeEach
    @AfterEach
    void resetToHealthy() {
        health.setDatabaseReady(true);
        health.setDatabaseUnresponsiveFor(Optional.empty());
        health.setPools(List.of(new PoolState("traffic", 20, 0, 0, Optional.empty())));
        leadership.becomeLeader(7);
    }

    @Test
    void reportsDownWhenDatabaseStopsResponding() {
        health.setDatabaseUnresponsiveFor(Optional.of(CALL_TIMEOUT));
        get("/health/db").statusCode(200).body("silentForMillis", nullValue());

        health.setDatabaseUnresponsiveFor(Optional.of(CALL_TIMEOUT.plusMillis(1)));
        get("/health/db")
                .statusCode(503)
                .body("status", is("DOWN"), "state", is("READY"))
                .body("silentForMillis", is((int) CALL_TIMEOUT.toMillis() + 1))
                .body("message", containsString("No successful response from PostgreSQL"));
    }

    @Test
    void reportsUsageAndExhaustionTimeOfEachPool() {
        health.setPools(List.of(
                new PoolState("traffic", 20, 20, 7, Optional.of(SINCE)),
                new PoolState("coordination", 3, 1, 0, Optional.empty())));

        var json = new JsonObject(get("/health/db").extract().asString());

        assertThat(json.getJsonArray("pools")).isEqualTo(new JsonArray("""
                        [{"name": "traffic", "size": 20, "inUse": 20, "waiting": 7,
                          "exhaustedSince": "2026-01-02T03:04:05Z"},
                         {"name": "coordination", "size": 3, "inUse": 1, "waiting": 0, "exhaustedSince": null}]
                        """));
    }

    @ParameterizedTest
    @EnumSource
    void reportsUpOnlyWhenDatabaseIsReady(DatabaseState state) {
        health.setDatabaseStatus(new DatabaseStatus(state, Optional.empty(), "m", SINCE, 1, Optional.empty()));
        boolean up = state == DatabaseState.READY;

        get("/health/db").statusCode(up ? 200 : 503).body("status", is(up ? "UP" : "DOWN"), "state", is(state.name()));
    }

    @Test
    void reportsMigrationProgressAndLastError() {
        health.setDatabaseStatus(new DatabaseStatus(
                DatabaseState.MIGRATING,
                Optional.of(new MigrationProgress(1, 2, "2 signals")),
                "migration 2 of 2: 2 signals",
                SINCE,
                4,
                Optional.of(Diagnosis.of("database unreachable", ""))));

        var body = get("/health/db").statusCode(503).extract().asString();

        assertThat(body).isEqualTo(new JsonObject("""
                        {"status": "DOWN", "state": "MIGRATING",
                         "progress": {"done": 1, "total": 2, "migration": "2 signals"},
                         "message": "migration 2 of 2: 2 signals", "since": "2026-01-02T03:04:05Z", "attempts": 4,
                         "lastError": "database unreachable", "silentForMillis": null,
                         "postgresql": {"reachable": true, "since": "2026-01-02T03:04:05.678Z", "code": null,\
                         "lastError": null},
                         "pools": [{"name": "traffic", "size": 20, "inUse": 0, "waiting": 0, "exhaustedSince": null}]}
                        """).encode());
    }

    @Test
    void omitsHostAndUserNamesFromErrors() {
        var error = Diagnosis.ofRetried("PostgreSQL rejected the user.", "Check the user.")
                .withQuoted("error", "FATAL: role 'trader' does not exist at db.internal")
                .withPublicDetails(" (state=28000)");
        health.setDatabaseStatus(
                new DatabaseStatus(DatabaseState.ERROR, Optional.empty(), error.text(), SINCE, 1, Optional.of(error)));

        get("/health/db")
                .body("message", is("PostgreSQL rejected the user; retrying. Check the user (state=28000)"))
                .body("lastError", is("PostgreSQL rejected the user; retrying. Check the user (state=28000)"));
    }
}
