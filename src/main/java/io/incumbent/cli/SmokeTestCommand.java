package io.incumbent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.cli.http.HttpConnector;
import io.incumbent.cli.http.HttpResult;
import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Deadline;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;

/**
 * Implements {@code incumbent smoke-test NAME}, which {@code helm test} runs in a separate pod. It verifies one
 * guarantee of a release from a client's point of view, and prints either {@code passed: ...} to standard output or
 * {@code failed: ...} to standard error. The exit code is 0 on success, 1 on failure, and 2 if the settings are
 * invalid.
 *
 * <p>{@code one-endpoint} needs permission to list EndpointSlices, and {@code failover} needs permission to delete
 * pods. Both use {@code KUBERNETES_SERVICE_HOST} and {@code KUBERNETES_SERVICE_PORT}, which Kubernetes sets. The two
 * webhook tests need no service account. Each of them stores one signal with a key that starts with
 * {@code smoke-test-}, which is delivered like any other signal.
 */
final class SmokeTestCommand {

    private static final int PASSED = 0;
    private static final int FAILED = 1;
    private static final int USAGE_ERROR = 2;

    /** The timeout for a single request. A test retries until its own deadline. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);
    private static final String BODY = "{\"smokeTest\":true}";

    private final SmokeTestSettings settings;
    private final ServiceAccount account;
    private final PrintStream out;
    private final PrintStream err;
    private final HttpConnector http = new HttpConnector(REQUEST_TIMEOUT, Optional.empty());

    /** The deadline for the entire test, including all retries. */
    private Deadline deadline = new Deadline(System.nanoTime());

    SmokeTestCommand(Map<String, String> environment, ServiceAccount account, PrintStream out, PrintStream err) {
        this.settings = new SmokeTestSettings(environment);
        this.account = account;
        this.out = out;
        this.err = err;
    }

    /** Thrown when a test has failed and retrying would not help. */
    static final class SmokeTestFailure extends Exception {
        SmokeTestFailure(String message) {
            super(message);
        }
    }

    /**
     * One attempt at a test step. It throws {@link IOException} for a retryable failure, such as one during a leader
     * change.
     */
    @FunctionalInterface
    private interface Attempt<T> {
        T run() throws IOException, SmokeTestFailure;
    }

    /** The result of {@code POST /signals}. */
    private enum Outcome {
        ACCEPTED,
        /** The signal was already stored by an earlier request. */
        DUPLICATE,
        UNAUTHENTICATED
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

    /** Runs the test and returns the exit code. */
    int run(List<String> arguments) {
        var name = String.join(" ", arguments);
        try {
            deadline = Deadline.after(settings.timeout(), System.nanoTime());
            out.println("passed: " + name + ": " + runTest(name));
            return PASSED;
        } catch (SmokeTestFailure e) {
            err.println("failed: " + name + ": " + e.getMessage());
            return FAILED;
        } catch (ConfigurationException e) {
            err.println("incumbent smoke-test cannot run: " + e.getMessage());
            return USAGE_ERROR;
        }
    }

    private String runTest(String name) throws SmokeTestFailure {
        return switch (name) {
            case "one-endpoint" -> testOneEndpoint(KubernetesApi.of(settings, account, REQUEST_TIMEOUT));
            case "signed-signal" -> testSignedSignal(settings.credentials());
            case "unsigned-signal" -> testUnsignedSignal(settings.credentials());
            case "failover" -> testFailover(KubernetesApi.of(settings, account, REQUEST_TIMEOUT));
            default ->
                throw new ConfigurationException("unknown smoke test " + LogText.quoted(name)
                        + ". Specify one of one-endpoint, signed-signal, unsigned-signal, failover.");
        };
    }

    /** Verifies that the Service routes to exactly one pod, and that this pod is the verified leader. */
    private String testOneEndpoint(KubernetesApi kubernetes) throws SmokeTestFailure {
        var service = settings.service();
        return retryUntilDeadline(() -> {
            var ready = kubernetes.readyEndpoints(service);
            if (ready.size() != 1) {
                throw new IOException("the Service " + service + " has " + ready.size() + " ready endpoints " + ready
                        + (ready.isEmpty() ? ". Check waitingFor in GET /leadership on any instance." : ""));
            }
            return "the Service " + service + " has one ready endpoint, "
                    + ready.iterator().next() + ", and GET /leader returns HTTP 200 with term "
                    + get("leader").path("term").asText();
        });
    }

    /**
     * Verifies that an authenticated webhook is stored. All attempts use the same ID, because a request that got no
     * response may still have been stored.
     */
    private String testSignedSignal(BiFunction<String, String, Map<String, String>> credentials)
            throws SmokeTestFailure {
        var id = "smoke-test-" + UUID.randomUUID();
        return retryUntilDeadline(() -> {
            var response = postSignal(id, credentials.apply(id, BODY));
            return switch (parseOutcome(response)) {
                case ACCEPTED ->
                    "accepted with ID "
                            + LogText.sanitizeValue(response.json().path("id").asText()) + " in term "
                            + LogText.sanitizeValue(response.json().path("term").asText());
                case DUPLICATE -> "accepted on an earlier attempt whose response was lost (webhook-id " + id + ")";
                case UNAUTHENTICATED -> throw new SmokeTestFailure(describe(response));
            };
        });
    }

    /**
     * Verifies that an unauthenticated webhook is rejected and not stored. The test resends it with credentials and
     * expects it not to be a duplicate. Each attempt uses a new ID, because an earlier attempt may have stored the
     * signal even though its response was lost.
     */
    private String testUnsignedSignal(BiFunction<String, String, Map<String, String>> credentials)
            throws SmokeTestFailure {
        return retryUntilDeadline(() -> {
            var id = "smoke-test-" + UUID.randomUUID();
            var unsigned = postSignal(id, Map.of());
            if (parseOutcome(unsigned) != Outcome.UNAUTHENTICATED) {
                throw new SmokeTestFailure("an unauthenticated webhook was accepted: " + describe(unsigned));
            }
            var signed = postSignal(id, credentials.apply(id, BODY));
            return switch (parseOutcome(signed)) {
                case ACCEPTED -> "rejected with HTTP 401 and not stored (an authenticated retry was not a duplicate)";
                case DUPLICATE ->
                    throw new SmokeTestFailure(
                            "an unauthenticated webhook was stored even though it was rejected with HTTP 401");
                case UNAUTHENTICATED ->
                    throw new SmokeTestFailure("the webhook was rejected even with credentials: " + describe(signed));
            };
        });
    }

    /** Deletes the leader's pod, and verifies that the Service then routes to a new leader with a higher term. */
    private String testFailover(KubernetesApi kubernetes) throws SmokeTestFailure {
        var oldLeader = retryUntilDeadline(() -> {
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
        retryUntilDeadline(() -> {
            kubernetes.deletePod(oldLeader.hostname());
            return oldLeader;
        });
        var newLeader = retryUntilDeadline(() -> {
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

    private HttpResult postSignal(String id, Map<String, String> authentication) throws IOException {
        var headers = new HashMap<>(authentication);
        headers.put(StandardWebhooks.ID_HEADER, id);
        headers.put("Content-Type", "application/json");
        return http.send("POST", settings.serviceUrl().resolve("signals"), headers, BODY);
    }

    private static Outcome parseOutcome(HttpResult response) throws IOException, SmokeTestFailure {
        var status = response.json().path("status").asText();
        if (response.status() >= 500 || (response.status() == 200 && status.equals("rejected"))) {
            throw new IOException(describe(response)); // Retry, because the request may have reached a standby.
        }
        return switch (response.status() == 200 ? status : String.valueOf(response.status())) {
            case "accepted" -> Outcome.ACCEPTED;
            case "duplicate" -> Outcome.DUPLICATE;
            case "401" -> Outcome.UNAUTHENTICATED;
            case String _ -> throw new SmokeTestFailure(describe(response));
        };
    }

    private static String describe(HttpResult response) {
        return "POST /signals returned HTTP " + response.excerpt();
    }

    /** Retries the attempt until it succeeds, fails permanently, or the deadline passes. */
    private <T> T retryUntilDeadline(Attempt<T> attempt) throws SmokeTestFailure {
        while (true) {
            try {
                return attempt.run();
            } catch (IOException e) {
                if (deadline.hasPassed(System.nanoTime())) {
                    throw new SmokeTestFailure("timed out after " + DurationText.of(settings.timeout())
                            + " (SMOKE_TEST_TIMEOUT). Last error: " + e.getMessage());
                }
            }
            LockSupport.parkNanos(RETRY_DELAY.toNanos());
        }
    }
}
