package io.incumbent.api.status;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.Term;
import io.incumbent.election.WorkMonitor;
import io.incumbent.platform.database.connection.PoolState;
import io.incumbent.platform.database.schema.DatabaseStatus;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.webhook.dispatch.queue.DeadSignals.Summary;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes the state of an instance as JSON. The fields are documented in META-INF/openapi.yaml. */
public final class StatusJson {

    private StatusJson() {}

    /**
     * Encodes an object, writing an empty {@code Optional} as null and times with millisecond precision. This avoids
     * reflection because it is a hot path: applications check leadership before every action.
     */
    public static String encode(JsonObject fields) {
        return Json.encode(toJsonValue(fields));
    }

    /**
     * Returns the fields that a status and an event have in common.
     *
     * @param detailed whether the caller may see details. If not, it gets only what a leadership check needs.
     */
    public static JsonObject leadership(LeadershipState state, Duration trustedFor, Instant asOf, boolean detailed) {
        var json = new JsonObject().put("group", state.group());
        if (detailed) {
            json.put("instance", state.instance());
        }
        return json.put("role", state.role())
                .put("term", state.term())
                .put("trustedForMillis", trustedFor)
                .put("leader", state.leader().map(leader -> detailed ? leader : JsonObject.of("term", leader.term())))
                .put("asOf", asOf);
    }

    /** Describes the work of this instance, if it has any. Anyone may see these fields. */
    public static Optional<JsonObject> work(WorkMonitor work, boolean failingInGroup) {
        return work.state()
                .map(state -> new JsonObject()
                        .put("state", state.code())
                        .put("failureCount", work.failureCount())
                        .put("failing", failingInGroup));
    }

    private static @Nullable Object toJsonValue(@Nullable Object value) {
        return switch (value) {
            case Optional<?> optional -> toJsonValue(optional.orElse(null));
            case List<?> list -> list.stream().map(StatusJson::toJsonValue).toList();
            case Instant time -> time.truncatedTo(ChronoUnit.MILLIS).toString();
            case Duration duration -> duration.toMillis();
            case Term term -> term.number();
            case LeadershipState.PublicRole role -> role.code();
            case LeaderRecord leader ->
                new JsonObject()
                        .put("instance", leader.instance())
                        .put("hostname", leader.hostname())
                        .putNull("address") // The API defines this field as always null.
                        .put("term", leader.term().number())
                        .put("since", leader.since().toString());
            case Summary deadLetters ->
                convertFields(new JsonObject()
                        .put("count", deadLetters.count())
                        .put("causes", deadLetters.causes())
                        .put("lastAt", deadLetters.lastAt()));
            case LeadershipState.WaitingFor waitingFor ->
                convertFields(new JsonObject()
                        .put("code", waitingFor.code())
                        .put("detail", waitingFor.detail())
                        .put("since", waitingFor.since())
                        .put("until", waitingFor.until()));
            case LeadershipState.Stores stores ->
                convertFields(new JsonObject().put("redis", stores.redis()).put("postgresql", stores.postgresql()));
            case LeadershipState.Pause pause ->
                convertFields(new JsonObject().put("since", pause.since()).put("reason", pause.reason()));
            case LeadershipState.Application application ->
                convertFields(new JsonObject()
                        .put("healthy", application.healthy())
                        .put("detail", application.detail())
                        .put("since", application.since()));
            case OutageLog.Status(var reachable, var since, var code, var lastError) ->
                convertFields(new JsonObject()
                        .put("reachable", reachable)
                        .put("since", since)
                        .put("code", code)
                        .put("lastError", lastError));
            case OutageLog.LastError error ->
                convertFields(new JsonObject().put("code", error.code()).put("at", error.at()));
            case DatabaseStatus.MigrationProgress progress ->
                convertFields(new JsonObject()
                        .put("done", progress.done())
                        .put("total", progress.total())
                        .put("migration", progress.migration()));
            case PoolState(var name, var size, var inUse, var waiting, var exhaustedSince) ->
                convertFields(new JsonObject()
                        .put("name", name)
                        .put("size", size)
                        .put("inUse", inUse)
                        .put("waiting", waiting)
                        .put("exhaustedSince", exhaustedSince));
            case JsonObject object -> convertFields(object);
            case null, default -> value;
        };
    }

    private static JsonObject convertFields(JsonObject object) {
        var json = new JsonObject();
        object.getMap().forEach((name, value) -> json.put(name, toJsonValue(value)));
        return json;
    }
}
