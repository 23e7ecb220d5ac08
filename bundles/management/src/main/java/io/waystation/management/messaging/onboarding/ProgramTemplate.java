package io.waystation.management.messaging.onboarding;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The example program of one client library. In its resource, {@code ${name}} stands for a value,
 * and a line that starts with {@code [option]} appears only with that option. Immutable.
 */
record ProgramTemplate(Application.Client client) {
    private static final Pattern OPTIONAL_LINE = Pattern.compile("(?m)^\\[(\\w+)] ?(.*\\R)");
    private static final Pattern VALUE = Pattern.compile("\\$\\{(\\w+)}");

    String fill(Map<String, Boolean> options, Map<String, String> values) {
        String lines =
                OPTIONAL_LINE
                        .matcher(read())
                        .replaceAll(line ->
                                Objects.requireNonNull(options.get(line.group(1))) ? "$2" : "");
        return VALUE.matcher(lines)
                .replaceAll(name ->
                        Matcher.quoteReplacement(
                                Objects.requireNonNull(values.get(name.group(1)))));
    }

    private String read() {
        String name = client.name().toLowerCase(Locale.ROOT) + ".txt";
        try (InputStream in =
                Objects.requireNonNull(ProgramTemplate.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
