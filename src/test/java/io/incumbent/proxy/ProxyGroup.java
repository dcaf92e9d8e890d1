package io.incumbent.proxy;

import static org.awaitility.Awaitility.await;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.Term;
import io.incumbent.election.TestLeadership;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.network.ServerAddress;
import io.incumbent.stores.Acceptor;
import io.incumbent.stores.Ports;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Real proxies whose leadership and applications a test scripts. */
final class ProxyGroup implements AfterEachCallback {

    static final String GET = "GET / HTTP/1.1\nHost: shop\n\n";
    static final String POST = "POST / HTTP/1.1\nHost: shop\nContent-Length: 5\n\norder";
    static final String OK = "HTTP/1.1 200 OK\nContent-Length: 4\nConnection: close\n\ndone";

    private static final String HOST = "127.0.0.1";

    Limits limits = new Limits(100, 1_000_000, OptionalLong.of(128L << 20));
    Duration waitTimeout = Duration.ofMinutes(10);
    Duration stopTimeout = Duration.ofMinutes(10);
    String applicationHost = HOST;
    volatile boolean databaseDown;
    final AtomicInteger lookups = new AtomicInteger();

    private final List<AutoCloseable> resources = new ArrayList<>();
    private volatile Optional<Routes.Registration> registration = Optional.empty();

    final class Replica implements ProxyTarget {

        final TestLeadership leadership = new TestLeadership(new LeadershipNotifier());
        final ProxyServer proxy;
        volatile boolean active = true;
        volatile boolean failed;

        final MeterRegistry metrics = new SimpleMeterRegistry();
        final int port = Ports.free();
        final int applicationPort = Ports.free();
        final InstanceIdentity identity = Identities.registered("shop", "web-" + port, "web", "test");
        private final Queue<Socket> accepted = new ConcurrentLinkedQueue<>();
        private @Nullable Acceptor application;

        private Replica() {
            var address = new ServerAddress(HOST, port);
            var settings = new ProxySettings(
                    address, new ServerAddress(applicationHost, applicationPort), address, waitTimeout);
            proxy = new ProxyServer(
                    settings,
                    limits,
                    identity,
                    this,
                    new Routes(leadership, identity, this, settings.target(), _ -> lookUp()),
                    metrics);
            proxy.listen();
            resources.add(proxy::close);
        }

        /** Registers as the leader, which the instance itself does not know yet. */
        void register(long term) {
            var route = new Route.Remote(new ServerAddress(HOST, port), identity.instance(), identity.nonce());
            registration = Optional.of(new Routes.Registration(term, route));
        }

        void elect(long term) {
            leadership.becomeLeader(term);
            register(term);
        }

        void stepDown() {
            leadership.setRole(LeadershipState.PublicRole.FOLLOWER);
        }

        Wire request(String text) throws IOException {
            return track(new Socket(InetAddress.ofLiteral(HOST), port)).send(text);
        }

        Wire requestFrom(InetAddress source, String text) throws IOException {
            return track(new Socket(InetAddress.ofLiteral(HOST), port, source, 0))
                    .send(text);
        }

        void openApplicationPort() throws IOException {
            if (application == null) {
                application = new Acceptor(
                        new ServerSocket(applicationPort, 0, InetAddress.ofLiteral(applicationHost)), accepted::add);
                resources.add(application);
            }
        }

        /** Accepts a connection as the application, which refuses connections until its port is open. */
        Wire accept() throws IOException {
            openApplicationPort();
            return track(await("the proxy connects to the application").until(accepted::poll, Objects::nonNull));
        }

        double gauge(String name) {
            return metrics.get("incumbent.proxy.requests." + name).gauge().value();
        }

        void closeApplicationPort() {
            Objects.requireNonNull(application).close();
        }

        /** Responds to the next request as the application, and returns the client's view of the response. */
        String respond(Wire client, String response) throws IOException {
            var upstream = accept();
            upstream.readHead();
            upstream.send(response);
            return client.readHead();
        }

        @Override
        public boolean acceptsRequests(Term term) {
            return active;
        }

        @Override
        public boolean hasEnded() {
            return false;
        }

        @Override
        public boolean hasFailed() {
            return failed;
        }

        @Override
        public Duration stopTimeout() {
            return stopTimeout;
        }
    }

    Replica standby() {
        return new Replica();
    }

    /** Starts the leader of term 7. */
    Replica leader() {
        var replica = new Replica();
        replica.elect(7);
        return replica;
    }

    private Optional<Routes.Registration> lookUp() throws SQLException {
        lookups.incrementAndGet();
        if (databaseDown) {
            throw new SQLException("the database is down");
        }
        return registration;
    }

    private Wire track(Socket socket) {
        resources.add(socket);
        return new Wire(socket);
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        for (var resource : resources.reversed()) {
            resource.close();
        }
    }
}
