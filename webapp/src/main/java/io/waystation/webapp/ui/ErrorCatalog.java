package io.waystation.webapp.ui;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Looks up a server error in {@code errors.txt}, to find its translation and the input fields that
 * can cause it. The key is the English message, because errors from brokers, the controller and
 * other nodes arrive as text. Thread-safe.
 */
final class ErrorCatalog {
    private static final String PATH = "/io/waystation/webapp/texts/errors.txt";
    private static final Pattern WILDCARD = Pattern.compile("\\{\\*?}");
    private static final Pattern ARGUMENT = Pattern.compile("\\{(\\d)}");
    private static final int NESTING_MAX = 5;

    /** The catalog's entries, most specific first. */
    static final List<Entry> ENTRIES = load();

    /** A recognized error, with the ids of the fields that can cause it. */
    record Match(String chinese, List<String> fields) {}

    /**
     * A catalog entry: an English error message template with its Chinese translation. {@code
     * literals} holds the fixed text before, between and after the template's wildcards.
     */
    record Entry(
            List<String> literals, List<Boolean> isNested, String chinese, List<String> fields) {

        static Entry parse(String line, List<String> fields) {
            String[] sides = line.split(" => ", 2);
            return new Entry(
                    List.of(WILDCARD.split(sides[0], -1)),
                    WILDCARD.matcher(sides[0])
                            .results()
                            .map(each -> each.group().equals("{*}"))
                            .toList(),
                    sides[1],
                    fields);
        }

        /**
         * Extracts the wildcards' values from a message. Avoids regex backtracking, because
         * messages contain user input.
         */
        private Optional<List<String>> arguments(String message) {
            if (!message.startsWith(literals.getFirst()) || !message.endsWith(literals.getLast())) {
                return Optional.empty();
            }
            List<String> arguments = new ArrayList<>();
            int start = literals.getFirst().length();
            for (int i = 1; i < literals.size(); i++) {
                String literal = literals.get(i);
                int end =
                        i == literals.size() - 1
                                ? message.length() - literal.length()
                                : message.indexOf(literal, start);
                if (end < start) {
                    return Optional.empty();
                }
                arguments.add(message.substring(start, end));
                start = end + literal.length();
            }
            return start == message.length() ? Optional.of(arguments) : Optional.empty();
        }

        private Optional<Match> translate(List<String> arguments, int depth) {
            List<String> values = new ArrayList<>(arguments);
            List<String> allFields = new ArrayList<>(fields);
            for (int i = 0; i < values.size(); i++) {
                if (isNested.get(i)) {
                    Optional<Match> inner = find(values.get(i), depth + 1);
                    if (inner.isEmpty()) {
                        return Optional.empty();
                    }
                    values.set(i, inner.get().chinese());
                    allFields.addAll(inner.get().fields());
                }
            }
            return Optional.of(new Match(format(values), allFields));
        }

        private String format(List<String> values) {
            return ARGUMENT.matcher(chinese)
                    .replaceAll(
                            at ->
                                    Matcher.quoteReplacement(
                                            values.get(Integer.parseInt(at.group(1)))));
        }
    }

    private ErrorCatalog() {}

    static Optional<Match> find(String message) {
        return find(message, 0);
    }

    private static Optional<Match> find(String message, int depth) {
        if (depth > NESTING_MAX) {
            return Optional.empty();
        }
        for (Entry entry : ENTRIES) {
            Optional<Match> match =
                    entry.arguments(message).flatMap(values -> entry.translate(values, depth));
            if (match.isPresent()) {
                return match;
            }
        }
        return Optional.empty();
    }

    private static List<Entry> load() {
        List<Entry> entries = new ArrayList<>();
        List<String> fields = List.of();
        for (String line : read().lines().toList()) {
            if (line.startsWith("[")) {
                fields =
                        line.equals("[]")
                                ? List.of()
                                : List.of(line.substring(1, line.length() - 1).split(" "));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                entries.add(Entry.parse(line, fields));
            }
        }
        entries.sort(Comparator.comparingInt(entry -> -String.join("", entry.literals()).length()));
        return List.copyOf(entries);
    }

    private static String read() {
        try (InputStream in =
                Objects.requireNonNull(ErrorCatalog.class.getResourceAsStream(PATH))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to read " + PATH, e);
        }
    }
}
