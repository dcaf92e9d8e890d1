package io.incumbent.api.queue;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.webhook.query.QueueCounts;
import io.incumbent.webhook.query.SignalQueries;
import io.quarkus.runtime.annotations.RegisterForReflection;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Optional;

/** Serves the queue statistics from the database. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class QueueResource {

    @RegisterForReflection
    record Statistics(@JsonUnwrapped QueueCounts counts, Optional<List<String>> sources) {}

    private final SignalQueries signals;
    private final KnownSources sources;

    QueueResource(SignalQueries signals, KnownSources sources) {
        this.signals = signals;
        this.sources = sources;
    }

    @GET
    @Path("queue")
    public Statistics queue() {
        return new Statistics(signals.counts(), sources.list());
    }

    @GET
    @Path("queue/traffic")
    public String traffic() {
        return signals.recentTrafficJson();
    }
}
