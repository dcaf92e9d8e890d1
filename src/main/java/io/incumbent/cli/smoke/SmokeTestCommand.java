package io.incumbent.cli.smoke;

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
 * <p>{@code one-endpoint} needs permission to list EndpointSlices, and {@code failover} also needs permission to
 * delete pods. Both use {@code KUBERNETES_SERVICE_HOST} and {@code KUBERNETES_SERVICE_PORT}, which Kubernetes sets. The
 * two webhook tests need no service account. Each of them stores one signal with a key that starts with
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

    /** The only pod that the Service routes to, and what the leader has reported through the Service. */
    private record Leader(String pod, InstanceState state) {

        long term() {
            return state.leaderTerm();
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
                        + ". Specify one of one-endpoint, signed-signal, unsigned-signal, failover, upgrade,"
                        + " settings.");
        };
    }

    private KubernetesApi kubernetes() {
        return KubernetesApi.of(settings, account, REQUEST_TIMEOUT);
    }

    /** Verifies that the Service routes to exactly one pod, the verified leader, and that its work is running. */
    private String testOneEndpoint(KubernetesApi kubernetes, Retry retry) throws SmokeTestFailure {
        var work = new RunningWork(settings.timeout(), System::nanoTime);
        return retry.untilDeadline(() -> {
            var leader = findLeader(kubernetes);
            work.require(leader.state());
            return "the Service " + settings.service() + " has one ready endpoint, " + leader.pod()
                    + ", and GET /leader returns HTTP 200 with term " + leader.term();
        });
    }

    /** Deletes the leader's pod, and verifies that the Service then routes to a leader with a higher term. */
    private String testFailover(KubernetesApi kubernetes, Retry retry) throws SmokeTestFailure {
        var oldLeader = retry.untilDeadline(() -> findLeader(kubernetes));
        long deletedAt = System.nanoTime();
        retry.untilDeadline(() -> {
            kubernetes.deletePod(oldLeader.pod());
            return oldLeader; // Unused, but an attempt must return a value.
        });
        var newLeader = retry.untilDeadline(() -> {
            var current = findLeader(kubernetes);
            if (current.term() <= oldLeader.term()) {
                throw new IOException("no failover yet: the term is still " + current.term());
            }
            return current;
        });
        return "deleted pod %s (term %d); pod %s (term %d) became the leader after %s"
                .formatted(
                        oldLeader.pod(),
                        oldLeader.term(),
                        newLeader.pod(),
                        newLeader.term(),
                        DurationText.of(Duration.ofNanos(System.nanoTime() - deletedAt)));
    }

    /** @throws IOException unless the Service routes to exactly one pod, and that pod is the leader */
    private Leader findLeader(KubernetesApi kubernetes) throws IOException, SmokeTestFailure {
        var service = settings.service();
        var ready = kubernetes.readyEndpoints(service);
        if (ready.size() != 1) {
            throw new IOException("the Service " + service + " has " + ready.size() + " ready endpoints " + ready
                    + (ready.isEmpty() ? ". Run 'incumbent status' in any pod for the reason." : ""));
        }
        var uri = settings.serviceUrl().resolve("leader");
        var response = http.get(uri);
        if (response.status() != 200) {
            throw new IOException("GET " + uri + " returned HTTP " + response.excerpt());
        }
        return new Leader(ready.iterator().next(), InstanceState.parse(response.json()));
    }
}
