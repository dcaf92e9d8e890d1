import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.net.httpserver.HttpServer;
import io.incumbent.client.Session;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryForever;
import org.redisson.Redisson;
import org.redisson.config.Config;

/**
 * An application that takes part in an election through a library. Like an Incumbent instance, it reports its
 * leadership status and events over HTTP, and releases leadership on SIGTERM.
 */
final class Peer implements LeaderLatchListener {

    private final CompletableFuture<Void> elected = new CompletableFuture<>();
    private volatile boolean leader;

    /** The reference keeps the lock from being released by the garbage collector. */
    private FileLock socketLock;

    private Peer() {}

    /** Takes three arguments: the kind of election, the address of its store, and the TTL in milliseconds. */
    public static void main(String[] arguments) throws Exception {
        new Peer().run(arguments[0], arguments[1], Integer.parseInt(arguments[2]));
    }

    private void run(String kind, String store, int ttl) throws Exception {
        // Uses the same variable as an Incumbent instance.
        int port = Integer.parseInt(System.getenv("QUARKUS_HTTP_PORT"));
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        serve(server, "/leader", () -> leader ? "{\"term\":1}" : "{}");
        serve(server, "/leadership/events", () -> {
            elected.join();
            return "data: {\"role\":\"leader\"}\n\n";
        });
        switch (kind) {
            case "curator" -> startCurator(store, ttl, server);
            case "redisson" -> startRedisson(store, ttl);
            case "advisory" -> startAdvisoryLock(store);
            case "session" -> startSession(Path.of(store));
            default -> throw new IllegalArgumentException("unknown kind of election: " + kind);
        }
        server.start();
    }

    private void startAdvisoryLock(String url) throws SQLException {
        var statement = DriverManager.getConnection(url).createStatement();
        Thread.ofPlatform().start(() -> {
            callUnchecked(() -> "" + statement.execute("SELECT pg_advisory_lock(1)"));
            isLeader();
        });
        releaseOnShutdown(() -> "" + statement.execute("SELECT pg_advisory_unlock(1)"));
    }

    /** Attaches to the first instance that no other application uses. Each has a numbered socket in the directory. */
    private void startSession(Path directory) throws IOException {
        int number = -1;
        while (socketLock == null) {
            socketLock = FileChannel.open(directory.resolve(++number + ".lock"), CREATE, WRITE)
                    .tryLock();
        }
        var session = Session.builder()
                .socket(directory.resolve(number + ".sock"))
                .onStart(_ -> isLeader())
                .onStop(_ -> notLeader())
                .attach();
        Runtime.getRuntime().addShutdownHook(new Thread(session::close));
    }

    private void startCurator(String store, int ttl, HttpServer server) throws Exception {
        var client = CuratorFrameworkFactory.newClient(store, ttl, ttl, new RetryForever(100));
        client.start();
        var latch = new LeaderLatch(client, "/leader");
        latch.addListener(this);
        latch.start();
        releaseOnShutdown(() -> {
            latch.close();
            client.close();
            return "";
        });
        // Any request resets the session timeout.
        serve(server, "/renew", () -> "" + client.checkExists().forPath("/leader"));
    }

    /** Competes for a lock that Redisson renews for as long as this process is running. */
    private void startRedisson(String store, int ttl) {
        var config = new Config().setLockWatchdogTimeout(ttl);
        config.useSingleServer().setAddress(store);
        var lock = Redisson.create(config).getLock("leader");
        var holder = Thread.ofPlatform().start(() -> {
            lock.lock();
            isLeader();
        });
        releaseOnShutdown(() ->
                "" + lock.unlockAsync(holder.threadId()).toCompletableFuture().join());
    }

    @Override
    public void isLeader() {
        leader = true;
        elected.complete(null);
    }

    @Override
    public void notLeader() {
        leader = false;
    }

    private void releaseOnShutdown(Callable<String> release) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (leader) {
                leader = false;
                callUnchecked(release);
            }
        }));
    }

    private static void serve(HttpServer server, String path, Callable<String> handler) {
        server.createContext(path, exchange -> {
            var body = callUnchecked(handler).getBytes(US_ASCII);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    private static String callUnchecked(Callable<String> work) {
        try {
            return work.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
