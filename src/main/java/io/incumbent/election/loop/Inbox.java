package io.incumbent.election.loop;

import io.incumbent.election.protocol.Event;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Queues events for the election loop. Any thread can add an event, and only the election thread consumes them. */
@Singleton
public final class Inbox implements Consumer<Event> {

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

    @Override
    public void accept(Event event) {
        events.add(event);
    }

    /** Waits for the next event and returns it, or returns a tick if none arrives within the timeout. */
    public Event next(Duration timeout) throws InterruptedException {
        var event = events.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        return event != null ? event : new Event.Tick();
    }
}
