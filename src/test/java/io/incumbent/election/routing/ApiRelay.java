package io.incumbent.election.routing;

import io.incumbent.kubernetes.Cluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Forwards a local TCP port to the cluster's API server through {@code kubectl proxy}, which listens on a Unix socket.
 * The relay adds no credentials, so each request has only the permissions of its own token.
 */
final class ApiRelay implements AutoCloseable {

    private final ServerSocketChannel listener;
    private final Path socket;
    private final Process proxy;

    private ApiRelay(ServerSocketChannel listener, Path socket, Process proxy) {
        this.listener = listener;
        this.socket = socket;
        this.proxy = proxy;
    }

    static ApiRelay start(Cluster cluster, Path directory) throws IOException {
        var config = new JsonObject(
                cluster.run("kubectl", "config", "view", "--raw", "--minify", "--flatten", "-o", "json"));
        // Each request overrides this placeholder token. Without any token, kubectl would prompt for a user name.
        config.getJsonArray("users")
                .forEach(user -> ((JsonObject) user).put("user", new JsonObject().put("token", "none")));
        var file = Files.writeString(directory.resolve("kubeconfig"), config.encode());
        var socket = directory.resolve("api.sock");
        var proxy = cluster.startInBackground(
                directory.resolve("proxy.log"), "kubectl", "--kubeconfig=" + file, "proxy", "--unix-socket=" + socket);
        Cluster.await("kubectl proxy").until(() -> Files.exists(socket));
        var listener = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        var relay = new ApiRelay(listener, socket, proxy);
        Thread.startVirtualThread(relay::accept);
        return relay;
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + listener.socket().getLocalPort());
    }

    private void accept() {
        try {
            while (true) {
                var client = listener.accept();
                var server = SocketChannel.open(StandardProtocolFamily.UNIX);
                server.connect(UnixDomainSocketAddress.of(socket));
                Thread.startVirtualThread(() -> copy(client, server));
                Thread.startVirtualThread(() -> copy(server, client));
            }
        } catch (IOException _) {
            // The relay was closed.
        }
    }

    private static void copy(ByteChannel from, ByteChannel to) {
        var buffer = ByteBuffer.allocate(16_384);
        try (from;
                to) {
            while (from.read(buffer.clear()) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
            }
        } catch (IOException _) {
            // One side closed its connection, which closes the other as well.
        }
    }

    @Override
    public void close() {
        proxy.descendants().forEach(ProcessHandle::destroy);
        proxy.destroy();
        try {
            listener.close();
        } catch (IOException e) {
            throw new IllegalStateException("the relay could not be closed", e);
        }
    }
}
