package io.waystation.launcher.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads {@code key = value} lines and records the line number of each.
 *
 * <p>{@link java.util.Properties} is not used because it discards line numbers and treats
 * backslashes as escapes.
 */
public final class SettingsFile {

    /** Maximum size of a settings file. */
    private static final int BYTES_MAX = 1 << 20;

    private static final Pattern ENTRY = Pattern.compile("([\\w.-]+)\\h*[=:＝：]\\h*(.*)");
    private static final Pattern COMMENT = Pattern.compile("[#!;]|//");
    private static final Pattern UNDECODABLE = Pattern.compile("[^#]*[\\uFFFD\\x00]");
    private static final Pattern PADDING =
            Pattern.compile("^[\\s\\h\\uFEFF]+|(?<![\\s\\h])[\\s\\h]++$");

    /**
     * One key-value pair.
     *
     * @param source its location for error messages: {@code file:line} or {@code -D}
     */
    public record Entry(String key, String value, String source) {}

    /** The parsed entries of a file, and an error message for each invalid line. */
    public record Content(List<Entry> entries, List<String> problems) {}

    private SettingsFile() {}

    /** Returns a new map with a file's unvalidated values. It is empty if there is no file. */
    public static Map<String, String> values(Path file) throws IOException {
        Map<String, String> values = new TreeMap<>();
        if (Files.exists(file)) {
            read(file).entries().forEach(entry -> values.put(entry.key(), entry.value()));
        }
        return values;
    }

    public static Content read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString());
        }
    }

    /**
     * Parses settings from a stream. Error messages never quote a line, because it may contain a
     * secret.
     */
    public static Content read(InputStream in, String name) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            return new Content(List.of(), List.of(name + ": larger than " + BYTES_MAX + " bytes"));
        }
        List<Entry> entries = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<String> lines = rawLines(bytes);
        for (int i = 0; i < lines.size(); i++) {
            String line = decode(lines.get(i));
            if (line.isEmpty() || COMMENT.matcher(line).lookingAt()) {
                continue;
            }
            String source = name + ":" + (i + 1);
            Matcher entry = ENTRY.matcher(line);
            if (UNDECODABLE.matcher(line).lookingAt()) {
                problems.add(source + ": not UTF-8 text; save the file as UTF-8");
            } else if (entry.matches()) {
                entries.add(new Entry(entry.group(1), entry.group(2), source));
            } else {
                problems.add(source + ": invalid line, expected key = value");
            }
        }
        return new Content(entries, problems);
    }

    /**
     * Splits a file into lines with one character per byte, so that writing them as Latin-1
     * preserves comments in any encoding. UTF-16 is converted to UTF-8 first.
     */
    static List<String> rawLines(byte[] bytes) {
        String raw = new String(bytes, StandardCharsets.ISO_8859_1);
        boolean isUtf16 = raw.startsWith("\377\376") || raw.startsWith("\376\377");
        return (isUtf16 ? encode(new String(bytes, StandardCharsets.UTF_16)) : raw)
                .lines()
                .toList();
    }

    /** Decodes UTF-8, or UTF-16 with a byte order mark. Invalid bytes become U+FFFD. */
    public static String text(byte[] bytes) {
        byte[] utf8 = String.join("\n", rawLines(bytes)).getBytes(StandardCharsets.ISO_8859_1);
        return new String(utf8, StandardCharsets.UTF_8).replace("\uFEFF", "");
    }

    /** Encodes text as UTF-8 with one character per byte, as {@link #rawLines} does. */
    static String encode(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /**
     * Returns the key that a line from {@link #rawLines} sets, or an empty string if the line sets
     * none.
     */
    public static String keyOf(String rawLine) {
        Matcher entry = ENTRY.matcher(decode(rawLine));
        return entry.matches() ? entry.group(1) : "";
    }

    private static String decode(String rawLine) {
        String line =
                new String(rawLine.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return PADDING.matcher(line).replaceAll("");
    }
}
