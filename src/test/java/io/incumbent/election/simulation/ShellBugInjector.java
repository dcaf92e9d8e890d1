package io.incumbent.election.simulation;

import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.ReadResponse;

/** Injects a {@link PlantedBug} into one instance by altering the responses that it receives. */
final class ShellBugInjector {

    private final SimulatedInstance instance;
    private final PlantedBug bug;

    ShellBugInjector(Simulation simulation, SimulatedInstance instance) {
        this.instance = instance;
        this.bug = simulation.parameters().bug();
    }

    /** Returns the event as the election receives it, after the planted bug has altered it. */
    Event rewriteEvent(Event event) {
        return switch (event) {
            case Event.LeaseResponded(var bid, var sentAt, var response) ->
                new Event.LeaseResponded(bid, sendTimeToReport(sentAt), response);
            case Event.TermResponded(var bid, var sentAt, var response) ->
                new Event.TermResponded(bid, sendTimeToReport(sentAt), response);
            case Event.TermRead(var bid, ReadResponse response)
            when response == ReadResponse.FREE && bug == PlantedBug.COPIED_DATABASE_UNDETECTED ->
                new Event.TermRead(bid, ReadResponse.HELD);
            case Event other -> other;
        };
    }

    private long sendTimeToReport(long sentAt) {
        return bug == PlantedBug.TRUST_COUNTED_FROM_RESPONSE ? instance.now() : sentAt;
    }
}
