package io.incumbent.cli.smoke;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.api.status.StatusJson;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.WorkMonitor;
import io.incumbent.platform.time.Ticker;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Lets the simulation poll the real {@link UpgradeVerdict}, with the default stable time. */
public final class SimulatedUpgradeHook {

    public enum Result {
        WAITING,
        PASSED,
        FAILED
    }

    public record Pod(String name, long restarts, LeadershipState state, WorkMonitor work) {}

    private final UpgradeVerdict verdict;
    private final Ticker ticker;
    private Result result = Result.WAITING;

    public SimulatedUpgradeHook(Ticker ticker) {
        this.ticker = ticker;
        this.verdict = new UpgradeVerdict(Duration.ofSeconds(30), ticker);
    }

    public Result result() {
        return result;
    }

    public void poll(List<Pod> pods, boolean failingInGroup) {
        if (result != Result.WAITING) {
            return;
        }
        var replicas = pods.stream().map(pod -> replica(pod, failingInGroup)).toList();
        result = switch (verdict.judge(replicas, true, ticker.nanos())) {
            case UpgradeVerdict.Result.Passed _ -> Result.PASSED;
            case UpgradeVerdict.Result.Pending _ -> Result.WAITING;
            case UpgradeVerdict.Result.Failed _ -> Result.FAILED;
        };
    }

    private static Replica replica(Pod pod, boolean failingInGroup) {
        var container = JsonObject.of("name", "app", "ready", true, "restartCount", pod.restarts());
        var description = new JsonObject()
                .put(
                        "metadata",
                        JsonObject.of("name", pod.name(), "uid", pod.name(), "creationTimestamp", Instant.EPOCH))
                .put("status", JsonObject.of("containerStatuses", List.of(container)));
        var status = new JsonObject()
                .put("term", pod.state().term())
                .put("leader", pod.state().leader())
                .put("work", StatusJson.work(pod.work(), failingInGroup))
                .put("asOf", Instant.EPOCH);
        try {
            var state = InstanceState.parse(parse(status));
            return new Replica(new ReleasePod(parse(description)), Optional.of(state), true, Optional.empty());
        } catch (SmokeTestFailure e) {
            throw new AssertionError(e);
        }
    }

    private static JsonNode parse(JsonObject json) {
        return Json.decodeValue(StatusJson.encode(json), JsonNode.class);
    }
}
