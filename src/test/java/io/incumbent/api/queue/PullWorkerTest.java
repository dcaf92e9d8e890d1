package io.incumbent.api.queue;

import static io.incumbent.api.http.Requests.get;
import static io.incumbent.api.http.Requests.post;
import static io.incumbent.api.http.Requests.problem;
import static io.incumbent.api.http.Requests.service;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.nullValue;

import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the pull worker API end to end, from intake to the final status query, over HTTP and with PostgreSQL. */
@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(60)
@NeedsServers
class PullWorkerTest {

    private static final String BODY = "{\"amount\": 1.50}";

    @Inject
    DatabaseSetup database;

    private String url;

    @BeforeEach
    void clearSignals() throws InterruptedException {
        database.awaitReady();
        url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);
        PostgresServer.execute(url, "TRUNCATE signals, deliveries");
    }

    @Test
    void completesSignalOnSecondClaimAfterFailure() {
        var id = send("k-1");
        var firstClaim = claim();
        firstClaim.body("signals[0].id", is(id)).body("signals[0].body.amount", is(1.5f));
        claim().body("signals", empty());

        report(id, "extend", token(firstClaim), ", \"leaseSeconds\": 60").statusCode(200);
        report(id, "fail", token(firstClaim), ", \"retryAfterSeconds\": 0, \"detail\": \"busy\"")
                .statusCode(200);
        report(id, "fail", token(firstClaim), ", \"retryAfterSeconds\": 0, \"detail\": \"busy\"")
                .statusCode(200); // Repeat the request as if the first response had been lost.
        var secondClaim = claim();
        secondClaim.body("signals[0].attempt", is(2));
        report(id, "complete", token(firstClaim), "").spec(problem(409, "claim-lost"));
        report(id, "complete", token(secondClaim), ", \"detail\": \"invoice 17\"")
                .statusCode(200);

        get("/signals/" + id)
                .statusCode(200)
                .body("status", is("COMPLETED"), "attempts.outcome", contains("failed", "completed"))
                .body("attempts.detail", contains("busy", "invoice 17"), "attempts.attempt", contains(1, 2));
        get("/signals?status=QUEUED").body("signals", empty());
    }

    @Test
    void anotherWorkerClaimsSignalAfterClaimExpires() {
        var id = send("k-2");
        var firstClaim = claim();
        PostgresServer.execute(url, "UPDATE deliveries SET due_at = clock_timestamp() - interval '1 s'");

        var secondClaim = claim();

        secondClaim.body("signals[0].id", is(id));
        report(id, "extend", token(firstClaim), ", \"leaseSeconds\": 60").spec(problem(409, "claim-lost"));
        report(id, "complete", token(firstClaim), "").spec(problem(409, "claim-lost"));
        report(id, "complete", token(secondClaim), "").statusCode(200);
        get("/signals/" + id).body("attempts.outcome", contains("lost", "completed"));
    }

    @Test
    void operatorRetriesSignalDeadLetteredByWorker() {
        var id = send("k-3");
        report(id, "fail", token(claim()), ", \"dead\": true, \"detail\": \"nonsense\"")
                .statusCode(200);
        claim().body("signals", empty());

        post("/signals/" + id + "/retry", "").statusCode(200);

        report(id, "complete", token(claim()), "").statusCode(200);
        get("/signals/" + id).body("attempts.outcome", contains("dead", "completed"));
    }

    /** The signal is dead-lettered by a manual UPDATE, so it has no delivery attempts. */
    @Test
    void manuallyDeadLetteredSignalCanBeReadAndRetried() {
        var id = send("k-4");
        PostgresServer.execute(url, "UPDATE deliveries SET status = 'DEAD', finished_at = now()");

        get("/signals/" + id).statusCode(200).body("status", is("DEAD")).body("attempts", empty());
        post("/signals/" + id + "/retry", "").statusCode(200);

        report(id, "complete", token(claim()), "").statusCode(200);
        get("/signals/" + id).statusCode(200).body("attempts.outcome", contains("completed"));
    }

    @Test
    void workerReceivesNonJsonBodyAndRetainedHeaders() {
        String id = given(service())
                .header("X-Shop-Event", "paid")
                .header("Cookie", "c=d")
                .body("a=b")
                .post("/signals/shop")
                .then()
                .statusCode(200)
                .extract()
                .path("id");

        claim().body("signals[0].id", is(id))
                .body("signals[0].headers.X-Shop-Event", is("paid"), "signals[0].headers.Cookie", nullValue())
                .body("signals[0].bodyBase64", is("YT1i"), "signals[0].body", nullValue());
        get("/signals/" + id).body("headers.X-Shop-Event", is("paid")).body("bodyBase64", is("YT1i"));
    }

    private static String send(String key) {
        return given(service())
                .header("Idempotency-Key", key)
                .body(BODY)
                .post("/signals?source=shop")
                .then()
                .statusCode(200)
                .body("status", is("accepted"))
                .extract()
                .path("id");
    }

    private static ValidatableResponse claim() {
        return post("/signals/claims", "{\"max\": 10, \"leaseSeconds\": 30}").statusCode(200);
    }

    private static String token(ValidatableResponse claimResponse) {
        return claimResponse.extract().path("signals[0].token");
    }

    private static ValidatableResponse report(String id, String action, String token, String extraFields) {
        return post("/signals/" + id + "/" + action, "{\"token\": \"" + token + "\"" + extraFields + "}");
    }
}
