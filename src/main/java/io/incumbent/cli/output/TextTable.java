package io.incumbent.cli.output;

import static org.apache.commons.lang3.StringUtils.abbreviate;

import io.incumbent.platform.logging.LogText;
import java.io.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Formats rows as aligned columns that fit a terminal. The first column is never truncated, because it contains the IDs
 * that other commands take as arguments. The last column may use the rest of the line, and the others have a limit.
 * The table of picocli is not used, because it interprets markup in the values.
 */
public final class TextTable {

    private static final int MAX_LINE_WIDTH = 100;
    private static final int MAX_CELL_WIDTH = 40;
    private static final String COLUMN_SEPARATOR = "  ";
    private static final String ELLIPSIS = "…";

    private final List<List<String>> rows = new ArrayList<>();

    public TextTable(String... headers) {
        rows.add(List.of(headers));
    }

    public TextTable addRow(String... cells) {
        rows.add(List.of(cells));
        return this;
    }

    /** Renders the table. Output to a pipe or a file is not truncated. */
    @Override
    public String toString() {
        var terminal = Optional.ofNullable(System.console()).filter(Console::isTerminal);
        return render(terminal.isPresent());
    }

    String render(boolean fitTerminal) {
        int columns = rows.getFirst().size();
        var widths = new int[columns];
        for (var row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], cell(row, i, fitTerminal).length());
            }
        }
        var text = new StringBuilder();
        for (var row : rows) {
            var line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                var cell = cell(row, i, fitTerminal);
                line.append(cell).repeat(' ', widths[i] - cell.length()).append(COLUMN_SEPARATOR);
            }
            var fullLine = line.toString().stripTrailing();
            text.append(fitTerminal ? abbreviate(fullLine, ELLIPSIS, Math.max(MAX_LINE_WIDTH, widths[0])) : fullLine)
                    .append(System.lineSeparator());
        }
        return text.toString();
    }

    /** Returns the sanitized text of a cell. Values are untrusted, and could contain terminal escape sequences. */
    private static String cell(List<String> row, int column, boolean fitTerminal) {
        var text = LogText.oneLine(row.get(column));
        return fitTerminal && column > 0 && column < row.size() - 1 ? abbreviate(text, ELLIPSIS, MAX_CELL_WIDTH) : text;
    }
}
