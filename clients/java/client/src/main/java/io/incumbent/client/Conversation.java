package io.incumbent.client;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** The session protocol on one connection. Only the connection's private thread uses this class. */
final class Conversation {

    private enum Request {
        ATTACH,
        IDLE,
        WORKING,
        STOPPING,
        CLOSING,
        FAILING,
        FAILED
    }

    private static final int VERSION = 1;

    /** The protocol requires eight requests per period. Two more leave room for scheduling delays. */
    private static final int REQUESTS_PER_PERIOD = 10;

    /** How long a closing session waits for a response that may grant a term. */
    private static final Duration DETACH_TIMEOUT = Duration.ofMillis(250);

    private final LineChannel channel;
    private final SessionThread owner;
    private final Consumer<String> onAttached;
    private final TaskReporter tasks;

    /** The validity period, which is also the response timeout. The initial value applies only to ATTACH. */
    private Duration period = Duration.ofSeconds(10);

    private String group = "";
    private Duration stopTimeout = Grant.DEFAULT_STOP_TIMEOUT;
    private Optional<Work> work = Optional.empty();
    private Request latestRequest = Request.ATTACH;
    private Moment requestedAt = Moment.now();
    private boolean awaitingResponse;
    private boolean woken;

    private boolean acceptsClosing;
    private long latestTerm;

    /** Whether the instance would take a closed connection for a crash. */
    private boolean mustAnnounceStop;

    /** @param onAttached receives the group whenever the instance responds to an idle session */
    Conversation(LineChannel channel, SessionThread owner, Consumer<String> onAttached, ScheduledTasks tasks) {
        this.channel = channel;
        this.owner = owner;
        this.onAttached = onAttached;
        this.tasks = new TaskReporter(tasks, channel);
    }

    /**
     * Runs until no work is in progress, and the session is closing or has no other way to give up its term. After
     * an exception, the work may still be in progress.
     */
    void run() throws IOException {
        send(Request.ATTACH);
        while (true) {
            var next = nextRequest();
            if (shouldDetach(next)) {
                return;
            }
            var untilDue =
                    (awaitingResponse ? period : period.dividedBy(REQUESTS_PER_PERIOD)).minus(requestedAt.elapsed());
            if (!awaitingResponse && mayReportTask(next, untilDue) && tasks.sendNext(work)) {
                awaitingResponse = true;
                continue;
            }
            if (!awaitingResponse && (woken || hasChanged(next) || untilDue.isNegative())) {
                boolean beginsToStop =
                        latestRequest == Request.WORKING && (next == Request.STOPPING || next == Request.CLOSING);
                send(next);
                if (beginsToStop) {
                    Log.log(
                            Level.INFO,
                            "Stopping the work under "
                                    .concat(work.orElseThrow().term().toString()));
                }
                continue;
            }
            var line = channel.read(untilDue);
            if (line.isPresent()) {
                receive(new Message(line.get()));
            } else if (awaitingResponse && untilDue.isNegative()) {
                throw new IOException("the instance has not responded for " + period.toMillis() + " ms");
            }
            owner.logOverrun();
        }
    }

    /** Tells the instance how the work has ended, immediately before the connection is closed. */
    void sendLastRequest() {
        try {
            if (hasUnreportedFailure()) {
                send(Request.FAILED);
            } else if (mustAnnounceStop) {
                send(Request.STOPPING);
            }
        } catch (IOException ignored) {
            // The instance has gone, or has closed the connection.
        }
    }

    boolean hasUnreportedFailure() {
        return work.isPresent() && work.get().term().hasFailed();
    }

    private Request nextRequest() {
        if (work.isPresent() && !work.get().hasEnded()) {
            if (work.get().term().isActive()) {
                return Request.WORKING;
            }
            if (hasUnreportedFailure()) {
                return Request.FAILING;
            }
            return acceptsClosing && (owner.isClosing() || JvmShutdown.isInProgress())
                    ? Request.CLOSING
                    : Request.STOPPING;
        }
        return hasUnreportedFailure() ? Request.FAILED : Request.IDLE;
    }

    /** A report precedes the requests that give up the term, and never delays one that concerns work in progress. */
    private boolean mayReportTask(Request next, Duration untilDue) {
        return next == Request.IDLE || next == Request.FAILED || !(woken || hasChanged(next) || untilDue.isNegative());
    }

    /** FAILED already makes the session idle. */
    private boolean hasChanged(Request next) {
        return next != (latestRequest == Request.FAILED ? Request.IDLE : latestRequest);
    }

    private boolean shouldDetach(Request next) {
        if (next == Request.FAILED) {
            return owner.isClosing();
        }
        return next == Request.IDLE && owner.isClosing() && !isGrantPossible();
    }

    /** The response to IDLE may grant a term, and closing without announcing its stop would count as a failure. */
    private boolean isGrantPossible() {
        return awaitingResponse
                && latestRequest == Request.IDLE
                && requestedAt.elapsed().compareTo(DETACH_TIMEOUT) < 0;
    }

    private void send(Request request) throws IOException {
        if (request == Request.FAILED) {
            work = Optional.empty();
        }
        mustAnnounceStop = request == Request.WORKING;
        latestRequest = request;
        awaitingResponse = true;
        woken = false;
        requestedAt = Moment.now();
        channel.write(
                switch (request) {
                    case ATTACH -> "ATTACH " + VERSION;
                    case IDLE -> "IDLE strict";
                    // A framework can close its health port and drain its requests before it closes the session.
                    case WORKING ->
                        "WORKING "
                                .concat(Long.toString(latestTerm))
                                .concat(acceptsClosing && JvmShutdown.isInProgress() ? " closing" : "");
                    case STOPPING, CLOSING, FAILING, FAILED ->
                        String.join(" ", request.name(), Long.toString(latestTerm));
                });
    }

    private void receive(Message message) throws IOException {
        if (message.is("WAKE")) {
            woken = true;
            return;
        }
        if (!awaitingResponse) {
            throw message.unexpected();
        }
        awaitingResponse = false;
        if (tasks.consume(message)) {
            return;
        }
        switch (latestRequest) {
            case ATTACH -> onAttachResponse(message);
            case FAILED -> {
                if (!message.is("WAIT")) {
                    throw message.unexpected();
                }
            }
            case IDLE -> onIdleResponse(message);
            case WORKING, STOPPING, CLOSING, FAILING ->
                onWorkResponse(message, work.orElseThrow().term());
        }
    }

    private void onAttachResponse(Message message) throws IOException {
        if (!message.is("ATTACHED") || message.number(1) != VERSION || message.number(2) == 0) {
            throw message.unexpected();
        }
        period = message.duration(2);
        group = message.text(3);
        tasks.onAttached(message);
        acceptsClosing = message.hasField(4, "closing");
        stopTimeout = message.value(4, "stop-timeout")
                .map(Long::parseLong)
                .map(Duration::ofMillis)
                .orElse(stopTimeout);
    }

    private void onIdleResponse(Message message) throws IOException {
        if (!message.is("RUN") && !message.is("WAIT")) {
            throw message.unexpected();
        }
        onAttached.accept(group);
        if (message.is("RUN")) {
            latestTerm = message.number(1);
            mustAnnounceStop = true;
            var schema = message.value(3, "schema").orElse(Grant.DEFAULT_SCHEMA);
            var grant = new Grant(latestTerm, group, period, stopTimeout, schema, false);
            var term = new Term(grant, requestedAt, message.duration(2), Moment.CLOCK);
            if (term.isActive()) {
                work = owner.start(term);
            }
        }
    }

    private void onWorkResponse(Message message, Term term) throws IOException {
        if (!(message.is("RUN") || message.is("STOP")) || message.number(1) != term.number()) {
            throw message.unexpected();
        }
        if (message.is("STOP")) {
            term.signalStop(StopCause.REQUESTED);
            if (message.hasField(3, "interrupt")) {
                term.requestInterrupt();
            }
        }
        term.replaceDeadline(requestedAt, message.duration(2));
    }
}
