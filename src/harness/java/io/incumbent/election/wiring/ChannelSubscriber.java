package io.incumbent.election.wiring;

import static org.awaitility.Awaitility.await;

import io.incumbent.stores.RedisServer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;

/** Records every message that is published on one Redis channel. */
public final class ChannelSubscriber extends JedisPubSub implements AutoCloseable {

    private static final String END_MARKER = "that is all";

    private final RedisServer server;
    private final String channel;
    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final CountDownLatch subscribed = new CountDownLatch(1);
    private final Thread thread;

    public ChannelSubscriber(RedisServer server, String channel) {
        this.server = server;
        this.channel = channel;
        this.thread = Thread.ofPlatform().daemon().start(() -> {
            try (var jedis = new Jedis("127.0.0.1", server.port())) {
                jedis.subscribe(this, channel);
            }
        });
        await().until(() -> subscribed.getCount() == 0);
    }

    @Override
    public void onSubscribe(String name, int channels) {
        subscribed.countDown();
    }

    @Override
    public void onMessage(String name, String message) {
        messages.add(message);
    }

    /**
     * Returns the messages published so far. To make sure that none is still in transit, this publishes a marker and
     * waits for it, since Redis delivers messages in order.
     */
    public List<String> receivedMessages() {
        server.withClient(jedis -> jedis.publish(channel, END_MARKER));
        await().until(() -> messages.contains(END_MARKER));
        return messages.subList(0, messages.indexOf(END_MARKER));
    }

    @Override
    public void close() {
        unsubscribe();
        try {
            thread.join(5_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
