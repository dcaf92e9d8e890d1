package io.incumbent.api.status;

import static java.time.temporal.ChronoUnit.MILLIS;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.Term;
import io.incumbent.election.WorkMonitor;
import io.incumbent.platform.database.connection.PoolState;
import io.incumbent.platform.database.schema.DatabaseStatus;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.webhook.dispatch.queue.DeadSignals.Summary;
import io.quarkus.runtime.annotations.RegisterForReflection;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Encodes the state of an instance as JSON. The fields are documented in META-INF/openapi.yaml. Each component of a
 * record becomes a field of the API, unless the record has a serializer here. Jackson inspects a type in either case,
 * so all of them are registered for reflection.
 */
@RegisterForReflection(
        targets = {
            LeaderRecord.class,
            LeadershipState.Application.class,
            LeadershipState.Pause.class,
            LeadershipState.Stores.class,
            LeadershipState.WaitingFor.class,
            OutageLog.LastError.class,
            OutageLog.Status.class,
            DatabaseStatus.MigrationProgress.class,
            PoolState.class,
            PublicRole.class,
            Summary.class,
            Term.class
        })
public final class StatusJson {

    private static final ObjectWriter WRITER = JsonMapper.builder()
            .addModule(new Jdk8Module())
            .addModule(new SimpleModule()
                    .addSerializer(writeAs(JsonObject.class, JsonObject::getMap))
                    .addSerializer(writeAs(
                            Instant.class, time -> time.truncatedTo(MILLIS).toString()))
                    .addSerializer(writeAs(Duration.class, Duration::toMillis))
                    .addSerializer(writeAs(Term.class, Term::number))
                    .addSerializer(writeAs(PublicRole.class, role -> role.name().toLowerCase(Locale.ROOT)))
                    .addSerializer(writeAs(LeaderRecord.class, StatusJson::leader))
                    .addSerializer(writeAs(Summary.class, StatusJson::deadLetters)))
            .build()
            .writer();

    private StatusJson() {}

    /** Encodes an object, writing an empty {@code Optional} as null and times with millisecond precision. */
    public static String encode(JsonObject fields) {
        try {
            return WRITER.writeValueAsString(fields);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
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
                        .put("state", state.key())
                        .put("failureCount", work.failureCount())
                        .put("failing", failingInGroup));
    }

    private static JsonObject leader(LeaderRecord leader) {
        return new JsonObject()
                .put("instance", leader.instance())
                .put("hostname", leader.hostname())
                .putNull("address") // The API defines this field as always null.
                .put("term", leader.term())
                .put("since", leader.since().toString());
    }

    private static JsonObject deadLetters(Summary summary) {
        return JsonObject.of("count", summary.count(), "causes", summary.causes(), "lastAt", summary.lastAt());
    }

    private static <T> StdSerializer<T> writeAs(Class<T> type, Function<T, Object> replacement) {
        return new StdSerializer<>(type) {
            @Override
            public void serialize(T value, JsonGenerator json, SerializerProvider provider) throws IOException {
                provider.defaultSerializeValue(replacement.apply(value), json);
            }
        };
    }
}
