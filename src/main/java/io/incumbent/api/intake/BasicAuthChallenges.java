package io.incumbent.api.intake;

import io.incumbent.webhook.intake.parse.SourceResolver;
import io.incumbent.webhook.intake.source.Source;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the requests to sources that use basic authentication. Some senders, such as Amazon SNS, send every webhook
 * without credentials first and repeat it with credentials after a 401 response. That 401 is a challenge, not a lost
 * webhook. Comparing the counts of missing and present credentials reveals a sender that never follows up.
 */
final class BasicAuthChallenges {

    private record Counters(Counter missing, Counter present) {}

    private final Map<String, Counters> countersBySource = new HashMap<>();

    BasicAuthChallenges(Map<String, Source> sources, MeterRegistry registry) {
        // Export the metric even if no source uses basic authentication, like every other metric.
        counter(registry, "default", "missing");
        sources.forEach((name, source) -> {
            if (source.wwwAuthenticateScheme().equals(Optional.of("Basic"))) {
                countersBySource.put(
                        name, new Counters(counter(registry, name, "missing"), counter(registry, name, "present")));
            }
        });
    }

    private static Counter counter(MeterRegistry registry, String source, String credentials) {
        return registry.counter("incumbent.signals.basic.auth", "source", source, "credentials", credentials);
    }

    /** Counts a request, and returns whether its response is only a challenge rather than a rejection. */
    boolean recordResponse(RoutingContext context) {
        var counters = countersBySource.get(SourceResolver.firstName(IntakeRoute.sourceNames(context)));
        if (counters == null) {
            return false;
        }
        // A request without the header can still succeed, because a source can also accept a token in another location.
        boolean challenge = context.response().getStatusCode() == 401
                && !context.request().headers().contains(HttpHeaders.AUTHORIZATION);
        (challenge ? counters.missing() : counters.present()).increment();
        return challenge;
    }
}
