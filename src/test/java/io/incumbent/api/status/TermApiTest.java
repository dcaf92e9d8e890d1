package io.incumbent.api.status;

import static io.incumbent.api.http.Requests.get;
import static io.incumbent.api.http.Requests.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.election.TestLeadership;
import io.incumbent.election.history.LeadershipQueries.LatestTerm;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class TermApiTest {

    private static final Duration REMAINING_VALIDITY = Duration.ofSeconds(8);

    @Inject
    TestLeadership leadership;

    @Inject
    TestLeadershipQueries history;

    /** Starts as a standby whose cached leader is out of date. */
    @BeforeEach
    void startAsStandby() {
        history.reset();
        history.setLatestTerm(new LatestTerm(8, "web-1-77aa01fe", false, REMAINING_VALIDITY));
        leadership.becomeStandby(TestLeadership.SELF, "web-0", 7);
    }

    @Test
    void leaderConfirmsOwnTermWithoutQueryingDatabase() {
        leadership.becomeLeader(7);
        makeDatabaseUnavailable();

        String trustedUntil = get("/leadership/terms/7")
                .statusCode(200)
                .body("group", is("default"), "term", is(7), "instance", is(TestLeadership.SELF))
                .body("trustedForMillis", is(8412))
                .extract()
                .path("trustedUntil");
        assertThat(Instant.parse(trustedUntil))
                .isBetween(Instant.now(), Instant.now().plusMillis(8413));
    }

    @Test
    void standbyLooksUpTermInDatabase() {
        get("/leadership/terms/8")
                .statusCode(200)
                .body("term", is(8), "instance", is("web-1-77aa01fe"), "trustedForMillis", is(0));
        get("/leadership/terms/7")
                .spec(problem(410, "term-over"))
                .body("detail", containsString("The latest term is 8"));
        get("/leadership/terms/9")
                .spec(problem(404, "no-such-term"))
                .body("detail", containsString("Term 9 does not exist"));

        history.setLatestTerm(new LatestTerm(8, "web-1-77aa01fe", true, REMAINING_VALIDITY));
        get("/leadership/terms/8")
                .spec(problem(410, "term-over"))
                .body("detail", containsString("its leader released it"));

        history.setLatestTerm(null);
        get("/leadership/terms/1").spec(problem(404, "no-such-term"));
    }

    @Test
    void returns503ForExpiredButRenewableTerm() {
        history.setLatestTerm(new LatestTerm(8, "web-1-77aa01fe", false, Duration.ZERO));

        get("/leadership/terms/8").spec(problem(503, "term-expired")).header("Retry-After", "3");
    }

    @Test
    void leaderQueriesDatabaseForOtherTerms() {
        leadership.becomeLeader(7);

        get("/leadership/terms/8").statusCode(200).body("instance", is("web-1-77aa01fe"));
    }

    @Test
    void standbyReturns503WhenDatabaseIsUnavailable() {
        makeDatabaseUnavailable();

        get("/leadership/terms/7").spec(problem(503, "ledger-unavailable")).header("Retry-After", "5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "07", "abc", "7.0", "null", "1000000000000000000", "%D9%A7"})
    void rejectsInvalidTerm(String text) {
        get("/leadership/terms/" + text)
                .spec(problem(400, "bad-parameter"))
                .body("parameter", is("term"), "expected", containsString("a positive integer"));
    }

    private void makeDatabaseUnavailable() {
        history.failWith(new DatabaseUnavailableException(new ConnectException()));
    }
}
