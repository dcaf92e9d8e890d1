package io.incumbent.webhook.search;

import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.source.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads the providers' event types from stored signals. They are not stored separately, so intake pays nothing. */
final class EventTypes {

    private static final SqlStatement SELECT =
            SqlStatement.load("webhook/search.sql", "select_event_types").uncached();

    /** A location of a source's event type, in the form that the statement needs: either a header or a body path. */
    private record TypeLocation(
            String source,
            @Nullable String header,
            @Nullable String path) {}

    private final List<TypeLocation> locations = new ArrayList<>();

    EventTypes(Map<String, Source> sources) {
        sources.forEach(
                (name, source) -> source.eventType().forEach(location -> locations.add(convert(name, location))));
    }

    private static TypeLocation convert(String source, Location location) {
        return switch (location) {
            case Location.Header(var name) -> new TypeLocation(source, name.toLowerCase(Locale.ROOT), null);
            case Location.BodyField(var pointer) -> new TypeLocation(source, null, BodyCondition.toPath(pointer));
            case Location.QueryParameter _ -> throw new IllegalArgumentException("not a header or a body field");
        };
    }

    /** Returns the event types by signal ID. Signals without a type are omitted. */
    Map<UUID, String> read(QueryRunner runner, UUID... signals) {
        var types = new HashMap<UUID, String>();
        if (!locations.isEmpty() && signals.length > 0) {
            var query = SELECT.with("signals", signals)
                    .with("sources", Sql.column(locations, String[]::new, TypeLocation::source))
                    .with("headers", Sql.column(locations, String[]::new, TypeLocation::header))
                    .with("paths", Sql.column(locations, String[]::new, TypeLocation::path));
            runner.query(
                            query,
                            row -> Map.entry(row.getObject("id", UUID.class), Sql.optionalString(row, "event_type")))
                    .forEach(row -> row.getValue().ifPresent(type -> types.put(row.getKey(), type)));
        }
        return types;
    }
}
