package io.incumbent.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.logging.LogText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Handles the filters and the pagination of lists. */
final class Page {

    private Page() {}

    /** Returns the query parameters. Each option has the same name as its parameter. */
    static Map<String, String> parameters(Invocation invocation, List<String> options) {
        var parameters = new LinkedHashMap<String, String>();
        parameters.put("limit", String.valueOf(Options.DEFAULT_LIMIT));
        for (var option : options) {
            invocation
                    .option(option, Object.class)
                    .ifPresent(value -> parameters.put(option.substring("--".length()), value.toString()));
        }
        return parameters;
    }

    /** Prints a page, and tells the user how to get the next one. */
    static void print(Invocation invocation, JsonNode page, String table) {
        invocation.print(page, table);
        if (!invocation.wantsJson() && page.hasNonNull("next")) {
            invocation.warn("there are older entries. To see them, raise --limit or add --cursor "
                    + LogText.oneLine(page.path("next").asText()));
        }
    }
}
