package io.incumbent.platform.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The service account credentials that Kubernetes mounts into a pod. The token and the CA certificate are rotated while
 * the pod runs, so they are read on every use.
 *
 * @param directory the directory that contains {@code token}, {@code ca.crt}, and {@code namespace}
 */
public record ServiceAccount(Path directory) {

    public static final ServiceAccount MOUNTED =
            new ServiceAccount(Path.of("/var/run/secrets/kubernetes.io/serviceaccount"));

    public String token() throws ApiException {
        return new String(read("token"), UTF_8).strip();
    }

    /** Returns the PEM certificate of the CA that signed the API server's certificate. */
    public byte[] caCertificate() throws ApiException {
        return read("ca.crt");
    }

    public String namespace() throws ApiException {
        return new String(read("namespace"), UTF_8).strip();
    }

    /** Builds the API server's URL from {@code KUBERNETES_SERVICE_HOST} and {@code KUBERNETES_SERVICE_PORT}. */
    public static URI apiUrl(String host, String port) {
        return URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }

    private byte[] read(String name) throws ApiException {
        var file = directory.resolve(name);
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new ApiException(
                    KubernetesFailure.CREDENTIALS_UNREADABLE,
                    "cannot read " + file + " (" + e.getClass().getSimpleName()
                            + "). The pod needs a service account with a mounted token");
        }
    }
}
