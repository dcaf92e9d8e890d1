package io.incumbent.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Copies the logs of pods while they run, because Kubernetes deletes a pod's logs together with the pod. */
final class PodLogs implements AutoCloseable {

    private record Follower(Process process, Path file) {}

    private final Cluster cluster;
    private final String namespace;
    private final Map<String, Follower> followers = new LinkedHashMap<>();

    PodLogs(Cluster cluster, String namespace) {
        this.cluster = cluster;
        this.namespace = namespace;
    }

    /** Starts copying the complete logs of a pod whose containers have started, unless they are already copied. */
    void follow(String pod) {
        followers.computeIfAbsent(pod, this::startFollower);
    }

    /** Returns all logs so far. Each line starts with its pod and container. */
    String text() {
        return followers.values().stream().map(it -> read(it.file())).collect(Collectors.joining("\n"));
    }

    private Follower startFollower(String pod) {
        try {
            var file = Files.createTempFile(pod, ".log");
            var process = cluster.startInBackground(
                    file, "kubectl", "-n", namespace, "logs", pod, "--follow", "--prefix", "--all-containers");
            return new Follower(process, file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The file may end within a character, which {@link Files#readString} would reject. */
    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        followers.values().forEach(it -> it.process().destroy());
        try {
            for (var follower : followers.values()) {
                Files.deleteIfExists(follower.file());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
