package io.incumbent.election.eligibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.eligibility.Eligibility.Source;
import io.incumbent.election.protocol.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EligibilityTest {

    private final List<Event> events = new ArrayList<>();
    private final Eligibility eligibility = new Eligibility(() -> 0, events::add, /* enabled= */ true);

    @Test
    void bidsImmediatelyOnceOnlyAWaivedReasonRemains() {
        eligibility.setAwaitingSuccessor(true);
        eligibility.reportQuietly(Source.APPLICATION, Optional.of(new Ineligibility.Unhealthy("it is down")));
        eligibility.reportQuietly(Source.OPERATOR, Optional.of(new Ineligibility.Cordoned()));

        eligibility.report(Source.OPERATOR, Optional.empty());

        assertThat(events).containsExactly(Event.bidNow());
    }
}
