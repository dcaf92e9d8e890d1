package io.incumbent.platform.probe;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.logging.LogText;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;

/** Checks the health URL. Redirects are not followed, because they could point to another host. */
public final class HealthUrlProbe implements Probe {

    private final ProbeClient client;
    private final URI url;

    /**
     * @param timeout the time limit for the entire check
     * @throws ConfigurationException if the URL is not a valid HTTP or HTTPS URL
     */
    public HealthUrlProbe(Vertx vertx, URI url, Duration timeout) {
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

    @Override
    public Result run() throws InterruptedException {
        var headers = MultiMap.caseInsensitiveMultiMap().set("User-Agent", "incumbent");
        return client.checkHttp(
                requests -> requests.get(url, headers).map(response -> resultOf(response.statusCode())));
    }

    private static Result resultOf(int status) {
        return switch (status / 100) {
            case 2 -> PASSED;
            case 3 -> new Failed("HTTP " + status + " (redirects are not followed)");
            default -> new Failed("HTTP " + status);
        };
    }

    /** Returns the URL without its query string, which may contain a secret. */
    @Override
    public String toString() {
        return LogText.withoutParameters(url.toString());
    }
}
