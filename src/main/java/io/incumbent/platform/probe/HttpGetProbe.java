package io.incumbent.platform.probe;

import io.incumbent.platform.network.ServerAddress;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpClientResponse;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Performs an HTTP probe by the kubelet's rules, so that it passes whenever the kubelet's own probe would. Any status
 * from 200 to 399 is a success, and redirects are followed only on the same host.
 */
final class HttpGetProbe implements Probe {

    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    /** Matches the characters that the kubelet accepts unescaped in a URL, but that {@link URI} rejects. */
    private static final Pattern UNESCAPED = Pattern.compile("[ \"<>\\\\^`{|}]|%(?!\\p{XDigit}{2})");

    private final ProbeClient client;
    private final URI url;
    private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();

    HttpGetProbe(ProbeClient client, ContainerProbe.HttpGet probe) {
        this.client = client;
        this.url = probe.url();
        probe.headers().forEach(header -> headers.add(header.getKey(), header.getValue()));
        // Some applications exempt this user agent from authentication or logging.
        setDefault("User-Agent", "kube-probe/1.0 incumbent");
        setDefault("Accept", "*/*");
    }

    /** Adds a header unless the probe configures it. A probe that configures an empty value sends no such header. */
    private void setDefault(String name, String value) {
        if (!headers.contains(name)) {
            headers.set(name, value);
        } else if ("".equals(headers.get(name))) {
            headers.remove(name);
        }
    }

    @Override
    public Result run() throws InterruptedException {
        return client.checkHttp(requests -> request(requests, url, 1));
    }

    private Future<Result> request(ProbeClient.Requests requests, URI target, int requestCount) {
        return requests.get(target, headers).compose(response -> {
            var next = redirectOnSameHost(target, response);
            if (next.isPresent()) {
                return requestCount < ProbeClient.MAX_REQUESTS
                        ? request(requests, next.get(), requestCount + 1)
                        : Future.succeededFuture(new Failed("too many redirects"));
            }
            int status = response.statusCode();
            return Future.succeededFuture(status >= 200 && status < 400 ? PASSED : new Failed("HTTP " + status));
        });
    }

    private static Optional<URI> redirectOnSameHost(URI from, HttpClientResponse response) {
        var location = response.getHeader("Location");
        if (location == null || !REDIRECTS.contains(response.statusCode())) {
            return Optional.empty();
        }
        // If the location is only a query string, URI.resolve would drop the last segment of the path.
        var reference = location.startsWith("?") ? from.getRawPath() + location : location;
        var next = parseUrl(reference).map(from::resolve);
        return next.filter(url -> hostOf(url).equals(hostOf(from)));
    }

    private static Optional<String> hostOf(URI url) {
        return ServerAddress.of(url).map(ServerAddress::host);
    }

    static Optional<URI> parseUrl(String text) {
        var escaped = UNESCAPED
                .matcher(text)
                .replaceAll(match -> "%%%02X".formatted((int) match.group().charAt(0)));
        try {
            return Optional.of(new URI(escaped));
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }
}
