package io.waystation.launcher.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.text.Terminal;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A table with named columns, rendered as aligned text or as JSON. Not thread-safe. */
public final class Table {

    private static final String GAP = "  ";

    private final List<String> columns;
    private final List<Map<String, Object>> rows = new ArrayList<>();

    public Table(String... columns) {
        this.columns = List.of(columns);
    }

    /**
     * Adds a row.
     *
     * @param values {@code Boolean}, {@code Number} or text, one per column
     */
    public Table row(Object... values) {
        Map<String, Object> row = new LinkedHashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            row.put(columns.get(i), values[i]);
        }
        rows.add(row);
        return this;
    }

    /** Formats an API timestamp for a cell, to the second. The API gives 0 for "never". */
    public static String time(JsonNode epochMs, String ifZero) {
        return epochMs.asLong() <= 0
                ? ifZero
                : Instant.ofEpochMilli(epochMs.asLong()).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns the table as text: a header line, then one line per row. */
    public String text() {
        StringBuilder text = new StringBuilder();
        int[] widths = IntStream.range(0, columns.size()).map(this::width).toArray();
        line(text, widths, columns.stream().map(String::toUpperCase).toList());
        for (Map<String, Object> row : rows) {
            line(text, widths, row.values().stream().map(Terminal::oneLine).toList());
        }
        return text.toString();
    }

    private static void line(StringBuilder text, int[] widths, List<String> cells) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < cells.size(); i++) {
            line.append(cells.get(i)).append(" ".repeat(widths[i] - cells.get(i).length()));
            line.append(GAP);
        }
        text.append(line.toString().stripTrailing()).append(System.lineSeparator());
    }

    private int width(int column) {
        String name = columns.get(column);
        return rows.stream()
                .mapToInt(row -> Terminal.oneLine(row.get(name)).length())
                .reduce(name.length(), Math::max);
    }

    /** Returns the table as a JSON array with one object per line. */
    public String json() {
        return rows.stream().map(Json::of).collect(Collectors.joining(",\n ", "[", "]\n"));
    }
}
