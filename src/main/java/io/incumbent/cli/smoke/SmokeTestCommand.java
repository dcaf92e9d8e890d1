package io.incumbent.cli.smoke;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.cli.http.HttpConnector;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Implements {@code incumbent smoke-test NAME}, which the Helm chart runs in a separate pod. It verifies one guarantee
 * of a Helm release from a client's point of view, and prints either {@code passed: ...} to standard output or {@code
 * failed: ...} to standard error. The exit code is 0 on success, 1 on failure, and 2 if the settings are invalid.
 *
 * <p>{@code one-endpoint} needs permission to list EndpointSlices, and {@code failover} needs permission to delete
 * pods. Both use {@code KUBERNETES_SERVICE_HOST} and {@code KUBERNETES_SERVICE_PORT}, which Kubernetes sets. The two
 * webhook tests need no service account. Each of them stores one signal with a key that starts with
 * {@code smoke-test-}, which is delivered like any other signal.
 */
public final class SmokeTestCommand {

    /** The timeout for a single request. A test retries until its own deadline. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final SmokeTestSettings settings;
    private final ServiceAccount account;
    private final PrintStream out;
    private final PrintStream err;
    private final HttpConnector http = new HttpConnector(REQUEST_TIMEOUT, Optional.empty());

    public SmokeTestCommand(Map<String, String> environment, ServiceAccount account, PrintStream out, PrintStream err) {
        this.settings = new SmokeTestSettings(environment);
        this.account = account;
        this.out = out;
        this.err = err;
    }

    private record Leader(String instance, String hostname, long term) {
        static Leader of(JsonNode leader) {
            return new Leader(
                    LogText.sanitizeValue(leader.path("instance").asText()),
                    LogText.sanitizeValue(leader.path("hostname").asText()),
                    leader.path("term").asLong());
        }

        @Override
        public String toString() {
            return instance + " (term " + term + ")";
        }
    }

    public int run(List<String> arguments) {
        var name = String.join(" ", arguments);
        try {
            out.println("passed: " + name + ": " + runTest(name));
            return ExitCode.SUCCESS;
        } catch (SmokeTestFailure e) {
            err.println("failed: " + name + ": " + e.getMessage());
            return ExitCode.FAILURE;
        } catch (ConfigurationException e) {
            err.println("incumbent smoke-test cannot run: " + e.getMessage());
            return ExitCode.SHELL_USAGE_ERROR;
        }
    }

    private String runTest(String name) throws SmokeTestFailure {
        var retry = new Retry(settings.timeout(), System::nanoTime);
        return switch (name) {
            case "one-endpoint" -> testOneEndpoint(kubernetes(), retry);
            case "signed-signal" -> new WebhookChecks(settings, http, retry).testSignedSignal();
            case "unsigned-signal" -> new WebhookChecks(settings, http, retry).testUnsignedSignal();
            case "failover" -> testFailover(kubernetes(), retry);
            case "upgrade" ->
                retry.untilDeadline(
                        UpgradeCheck.POLL_INTERVAL, new UpgradeCheck(settings, kubernetes(), http, System::nanoTime));
            default ->
                throw new ConfigurationException("unknown smoke test " + LogText.quoted(name)
                        + ". Specify one of one-endpoint, signed-signal, unsigned-signal, failover, upgrade.");
        };
    }

    private KubernetesApi kubernetes() {
        return KubernetesApi.of(settings, account, REQUEST_TIMEOUT);
    }

    /** Verifies that the Service routes to exactly one pod, the verified leader, and that its work is running. */
    private String testOneEndpoint(KubernetesApi kubernetes, Retry retry) throws SmokeTestFailure {
        var service = settings.service();
        var work = new RunningWork(settings.timeout(), System::nanoTime);
        return retry.untilDeadline(() -> {
            var ready = kubernetes.readyEndpoints(service);
            if (ready.size() != 1) {
                throw new IOException("the Service " + service + " has " + ready.size() + " ready endpoints " + ready
                        + (ready.isEmpty() ? ". Check waitingFor in GET /leadership on any instance." : ""));
            }
            var leader = get("leader");
            work.require(leader);
            return "the Service " + service + " has one ready endpoint, "
                    + ready.iterator().next() + ", and GET /leader returns HTTP 200 with term "
                    + leader.path("term").asText();
        });
    }

    /** Deletes the leader's pod, and verifies that the Service then routes to a new leader with a higher term. */
    private String testFailover(KubernetesApi kubernetes, Retry retry) throws SmokeTestFailure {
        var oldLeader = retry.untilDeadline(() -> {
            var leader = get("leadership").path("leader");
            if (!leader.isObject()) {
                throw new IOException("the instance reports no leader");
            }
            return Leader.of(leader);
        });
        if (!SmokeTestSettings.isValidName(oldLeader.hostname())) {
            throw new SmokeTestFailure("the leader's hostname is " + LogText.quoted(oldLeader.hostname())
                    + ", which is not a valid pod name. Leave incumbent.election.hostname unset.");
        }
        long deletedAt = System.nanoTime();
        retry.untilDeadline(() -> {
            kubernetes.deletePod(oldLeader.hostname());
            return oldLeader; // Unused, but an attempt must return a value.
        });
        var newLeader = retry.untilDeadline(() -> {
            // Only the leader returns 200 here, so the fields describe the instance that responded.
            var current = Leader.of(get("leader"));
            if (current.instance().equals(oldLeader.instance()) || current.term() <= oldLeader.term()) {
                throw new IOException("no failover yet: the leader was " + oldLeader + " and is now " + current);
            }
            return current;
        });
        return "deleted pod " + oldLeader.hostname() + " (term " + oldLeader.term() + "); " + newLeader
                + " became the leader after " + DurationText.of(Duration.ofNanos(System.nanoTime() - deletedAt));
    }

    private JsonNode get(String path) throws IOException {
        var uri = settings.serviceUrl().resolve(path);
        var response = http.get(uri);
        if (response.status() != 200) {
            throw new IOException("GET " + uri + " returned HTTP " + response.excerpt());
        }
        return response.json();
    }
}
