package io.incumbent.election.routing;

import io.incumbent.election.Leadership;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Inspects the Kubernetes Services periodically, and logs each problem once. The inspection is advisory: it has its own
 * thread, its permissions are optional, and its failed requests are not routing failures.
 */
final class ServiceMonitor {

    private static final Log LOG = Log.of(ServiceMonitor.class);

    static final Duration INTERVAL = Duration.ofSeconds(30);

    /** The interval if RBAC denies every inspection. It is long, so that denials do not fill the audit log. */
    static final Duration FORBIDDEN_INTERVAL = Duration.ofMinutes(10);

    private static final Duration MAX_ITERATION_TIME = Duration.ofMinutes(5);

    private final List<ServiceInspector> inspectors;
    private final Leadership leadership;
    private final Loop loop;
    private final Ticker ticker;

    /** The problems that have not been logged yet, each with the end of its grace period. */
    private final Map<ServiceProblem, Deadline> pendingWarnings = new HashMap<>();

    /** The problems that have been logged and still exist. */
    private final Set<ServiceProblem> logged = new HashSet<>();

    private volatile boolean stopping;

    ServiceMonitor(List<ServiceInspector> inspectors, Leadership leadership, Loop loop, Ticker ticker) {
        this.inspectors = inspectors;
        this.leadership = leadership;
        this.loop = loop;
        this.ticker = ticker;
    }

    void start() {
        Thread.ofVirtual().name("service-monitor").start(this::run);
    }

    void stop() {
        stopping = true;
        loop.wake();
    }

    private void run() {
        loop.run(() -> !stopping, () -> {
            loop.expectProgressWithin(MAX_ITERATION_TIME);
            loop.await(inspectAll());
        });
    }

    /** Inspects every Service, and returns the delay before the next inspection. */
    Duration inspectAll() throws InterruptedException {
        int forbidden = 0;
        for (var inspector : inspectors) {
            var service = inspector.service().name();
            try {
                boolean isLeader = leadership.term().isPresent();
                report(service, inspector.inspect(isLeader));
            } catch (ApiException e) {
                LOG.debug("cannot inspect Service " + service, e);
                if (e.kind() == KubernetesFailure.RIGHTS_MISSING) {
                    forbidden++;
                }
            }
        }
        if (forbidden == inspectors.size()) {
            return FORBIDDEN_INTERVAL;
        }
        // While a warning is pending, inspect again as soon as the shortest grace period can have ended.
        return pendingWarnings.isEmpty() ? INTERVAL : ServiceProblem.APPLY_GRACE;
    }

    private void report(String service, List<ServiceProblem> problems) {
        long now = ticker.nanos();
        Predicate<ServiceProblem> isResolved = known -> known.service().equals(service) && !problems.contains(known);
        pendingWarnings.keySet().removeIf(isResolved);
        logged.removeIf(isResolved);
        for (var problem : problems) {
            if (logged.contains(problem)) {
                continue;
            }
            var deadline = pendingWarnings.computeIfAbsent(problem, _ -> Deadline.after(problem.gracePeriod(), now));
            if (deadline.hasPassed(now)) {
                pendingWarnings.remove(problem);
                logged.add(problem);
                LOG.warn(LogMessage.of("Kubernetes Service is misconfigured")
                        .with("service", service)
                        .append(": " + problem.description()));
            }
        }
    }
}
