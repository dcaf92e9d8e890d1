package io.incumbent.api.queue;

import static io.incumbent.api.http.Requests.post;
import static io.incumbent.api.http.Requests.problem;

import io.incumbent.Extended;
import io.incumbent.election.wiring.LeaderProfile;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(LeaderProfile.class)
@NeedsServers
@Extended
class DeliveredByPushTest {

    @Test
    void rejectsClaimsWhenPushDeliveryIsConfigured() {
        post("/signals/claims", "{}").spec(problem(409, "delivered-by-push"));
    }
}
