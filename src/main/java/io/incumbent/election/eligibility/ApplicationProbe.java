package io.incumbent.election.eligibility;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.network.ProbeClient;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Checks the health URL. Redirects are not followed, because they could point to another host. */
public final class ApplicationProbe implements Callable<Optional<String>> {

    private final ProbeClient client;
    private final URI url;

    /**
     * Creates a probe for the given URL.
     *
     * @param timeout the time limit for the entire check
     * @throws ConfigurationException if the URL is not a valid HTTP or HTTPS URL
     */
    public ApplicationProbe(Vertx vertx, URI url, Duration timeout) {
        ConfigRules.requireSingleUrl("incumbent.application.health-url", url.toString());
        if (!ConfigRules.isHttpUrl(url)) {
            throw new ConfigurationException("incumbent.application.health-url is "
                    + LogText.withoutCredentials(url.toString())
                    + ": it must be an http or https URL with a host and no username, password or fragment,"
                    + " for example http://localhost:8081/health");
        }
        this.url = url;
        this.client = new ProbeClient(vertx, timeout);
    }

    /** Runs the check and blocks until it completes. Returns the problem, or empty if the application is healthy. */
    @Override
    public Optional<String> call() throws InterruptedException {
        var headers = MultiMap.caseInsensitiveMultiMap().set("User-Agent", "incumbent");
        return client.await(client.get(url, headers).map(response -> problemFor(response.statusCode())));
    }

    private static Optional<String> problemFor(int status) {
        return switch (status / 100) {
            case 2 -> Optional.empty();
            case 3 -> Optional.of("HTTP " + status + " (redirects are not followed)");
            default -> Optional.of("HTTP " + status);
        };
    }

    /** Returns the URL without its query string, which may contain a secret. */
    @Override
    public String toString() {
        return LogText.withoutParameters(url.toString());
    }
}
