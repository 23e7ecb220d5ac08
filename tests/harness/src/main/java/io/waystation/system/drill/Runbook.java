package io.waystation.system.drill;

import io.waystation.system.server.Locations;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the table in {@code docs/tasks/recovery.md} that maps symptoms to recovery commands. Tests
 * take their recovery commands from this table, so that they run exactly what the documentation
 * tells operators to run. Thread-safe.
 */
public final class Runbook {
    private static final Pattern ROW = Pattern.compile("\\| (.+?) \\| `waystation (.+?)` \\|.*");
    private static final Pattern PLACEHOLDER = Pattern.compile("[A-Z]+");

    private Runbook() {}

    /** Returns the recovery commands listed in {@code docs/tasks/recovery.md}, keyed by symptom. */
    public static Map<String, String> rows() {
        Map<String, String> rows = new LinkedHashMap<>();
        try (Stream<String> lines =
                Files.lines(Locations.root().resolve("docs/tasks/recovery.md"))) {
            lines.takeWhile(line -> !line.startsWith("## "))
                    .map(ROW::matcher)
                    .filter(Matcher::matches)
                    .forEach(row -> rows.put(row.group(1), row.group(2)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return rows;
    }

    /**
     * Returns the command-line arguments of the recovery command for a symptom.
     *
     * @param symptom text that occurs in the symptom column of exactly one table row
     * @param values the values that replace the command's upper-case placeholders, in order
     */
    public static String[] command(String symptom, Object... values) {
        List<String> commands =
                rows().entrySet().stream()
                        .filter(row -> row.getKey().contains(symptom))
                        .map(Map.Entry::getValue)
                        .toList();
        if (commands.size() != 1) {
            throw new AssertionError("'" + symptom + "' selects the commands " + commands);
        }
        Deque<Object> remaining = new ArrayDeque<>(List.of(values));
        String[] arguments =
                Stream.of(commands.getFirst().split(" ", -1))
                        .map(word ->
                                PLACEHOLDER.matcher(word).matches() ? remaining.remove() : word)
                        .map(Object::toString)
                        .toArray(String[]::new);
        if (!remaining.isEmpty()) {
            throw new AssertionError(commands + " has no placeholder for " + remaining);
        }
        return arguments;
    }
}
