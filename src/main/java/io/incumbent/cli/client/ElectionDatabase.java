package io.incumbent.cli.client;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The election as PostgreSQL records it. Queries refer to the group that the settings name, or else to the only group
 * in the database. Operator commands require a name.
 */
public interface ElectionDatabase extends ElectionSource {

    /** Returns the document of {@code GET /instances} for any group. */
    JsonNode instancesOf(String group);
}
