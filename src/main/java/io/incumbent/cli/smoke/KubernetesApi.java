package io.incumbent.cli.smoke;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.cli.http.HttpConnector;
import io.incumbent.cli.http.HttpResult;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.tls.TlsMaterial;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends the Kubernetes API requests that the smoke tests need, using the service account of their pod.
 *
 * <p>Requests throw {@link IOException} if a retry may succeed, and {@link SmokeTestFailure} if they are rejected.
 *
 * <p>{@code ApiServer} is not used, because it needs Quarkus's Vert.x instance, and smoke tests run without Quarkus.
 * The error messages of {@code ApiServer} are also written for routing failures.
 */
record KubernetesApi(URI base, String namespace, ServiceAccount account, HttpConnector http) {

    private static final int TOO_MANY_REQUESTS = 429;

    /**
     * Creates a client for the cluster that this process runs in.
     *
     * @throws ConfigurationException if the process is not in a cluster or has no service account
     */
    static KubernetesApi of(SmokeTestSettings settings, ServiceAccount account, Duration timeout) {
        var hint = "Run this test in a pod, where Kubernetes sets it.";
        var host = settings.requiredVariable("KUBERNETES_SERVICE_HOST", hint);
        var port = settings.requiredVariable("KUBERNETES_SERVICE_PORT", hint);
        var namespace = settings.namespace();
        try {
            return new KubernetesApi(
                    ServiceAccount.apiUrl(host, port),
                    namespace.isPresent() ? namespace.get() : account.namespace(),
                    account,
                    new HttpConnector(timeout, Optional.of(socketFactoryTrusting(account.caCertificate()))));
        } catch (ApiException | IOException | GeneralSecurityException e) {
            throw new ConfigurationException(String.valueOf(e.getMessage()), e);
        }
    }

    private static SSLSocketFactory socketFactoryTrusting(byte[] caCertificates)
            throws IOException, GeneralSecurityException {
        var cas =
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(caCertificates));
        return TlsMaterial.trusting(cas).sslContext().getSocketFactory();
    }

    /**
     * Returns the names of the pods that the Service routes to. Each pod appears once, even though a dual-stack Service
     * has separate slices for each address family.
     */
    Set<String> readyEndpoints(String service) throws IOException, SmokeTestFailure {
        var ready = new TreeSet<String>();
        for (var slice : list("/apis/discovery.k8s.io", "endpointslices", "kubernetes.io/service-name=" + service)) {
            for (var endpoint : slice.path("endpoints")) {
                // The API specifies that an unknown state counts as ready.
                if (endpoint.path("conditions").path("ready").asBoolean(true)) {
                    ready.add(podName(endpoint));
                }
            }
        }
        return ready;
    }

    /** Returns the objects that match a label selector. The group is a path, such as {@code /apis/apps}. */
    List<JsonNode> list(String group, String resource, String selector) throws IOException, SmokeTestFailure {
        var path = group + "/v1/namespaces/" + namespace + "/" + resource;
        var response = send("GET", path + "?labelSelector=" + URLEncoder.encode(selector, UTF_8));
        var items = response.json().path("items");
        if (items.isMissingNode()) {
            throw new IOException("GET " + path + " did not return a list: HTTP " + response.excerpt());
        }
        return items.valueStream().toList();
    }

    private static String podName(JsonNode endpoint) {
        var address = endpoint.path("addresses").path(0).asText();
        return LogText.sanitizeValue(endpoint.path("targetRef").path("name").asText(address));
    }

    void deletePod(String pod) throws IOException, SmokeTestFailure {
        var _ = send("DELETE", "/api/v1/namespaces/" + namespace + "/pods/" + pod);
    }

    private HttpResult send(String method, String path) throws IOException, SmokeTestFailure {
        var uri = base.resolve(path);
        var response = http.send(method, uri, Map.of("Authorization", "Bearer " + token()), "");
        if (response.status() >= 200 && response.status() < 300) {
            return response;
        }
        var message = response.json().path("message").asText(response.body());
        var description = "the Kubernetes API returned HTTP " + response.status() + " for " + method + " "
                + uri.getPath() + ": " + LogText.excerpt(message);
        if (response.status() >= 500 || response.status() == TOO_MANY_REQUESTS) {
            throw new IOException(description);
        }
        throw new SmokeTestFailure(description);
    }

    private String token() throws SmokeTestFailure {
        try {
            return account.token();
        } catch (ApiException e) {
            throw new SmokeTestFailure(String.valueOf(e.getMessage()));
        }
    }
}
