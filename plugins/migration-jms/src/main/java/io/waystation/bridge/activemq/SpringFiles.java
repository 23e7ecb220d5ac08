package io.waystation.bridge.activemq;

import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Joins the XML files of an installation and fills in their placeholders. Not thread-safe. */
final class SpringFiles {
    /** The operator's values for what ActiveMQ takes from its environment and system properties. */
    static final String PLACEHOLDERS = "placeholders.properties";

    /** A default is never used, because the environment may override it, also for a password. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]*+)(?::[^${}]*+)?}");

    private static final int NESTING_MAX = 10;
    private static final int GROWTH_CHARS_MAX = 4 << 20;

    private final GivenFiles files;
    private final Report report;
    private final List<Element> roots = new ArrayList<>();
    private int grownChars;

    SpringFiles(GivenFiles files, Report report) {
        this.files = files;
        this.report = report;
        load(files.main());
        Map<String, String> values = placeholders();
        roots.stream()
                .flatMap(Element::tree)
                .forEach(each -> each.replaceValues(text -> fill(text, values, each)));
    }

    List<Element> roots() {
        return roots;
    }

    /** Returns the first broker. */
    Element broker() {
        return Stream.concat(roots.stream(), topLevel())
                .filter(each -> each.name.equals("broker"))
                .findFirst()
                .orElseThrow(() ->
                        Reason.INVALID.because(
                                "ACTIVEMQ_NO_BROKER",
                                "{0} has no <broker> element of ActiveMQ Classic. If it imports"
                                        + " one, add that file",
                                files.main()));
    }

    private Stream<Element> topLevel() {
        return roots.stream().flatMap(root -> root.children.stream());
    }

    private void load(String name) {
        Element root = files.xml(name);
        roots.add(root);
        for (Element each : root.read("import")) {
            String imported = GivenFiles.nameOf(each.take("resource"));
            if (imported.startsWith("jetty")) {
                report.different(each.place(), UnreadParts.MANAGEMENT);
            } else if (!files.has(imported)) {
                report.unsupported(each, missing(imported));
            } else if (files.unused().contains(imported)) {
                report.takenOver(each.place(), Text.EMPTY);
                load(imported);
            } else {
                report.unsupported(
                        each,
                        Text.of(
                                "ACTIVEMQ_IMPORTED_TWICE",
                                "A file of this name is read only once"));
            }
        }
    }

    static Text missing(String file) {
        return Text.of("ACTIVEMQ_FILE_MISSING", "Add the file {0} to the import", file);
    }

    /** The first configurer that has a key decides, and within one the last file. */
    private Map<String, String> placeholders() {
        Map<String, String> values = new HashMap<>();
        boolean isComplete = true;
        for (Element configurer : topLevel().filter(SpringFiles::isConfigurer).toList()) {
            List<String> names = locations(configurer);
            names.reversed().stream()
                    .filter(files::has)
                    .forEach(name -> files.properties(name).forEach(values::putIfAbsent));
            Optional<String> absent = names.stream().filter(name -> !files.has(name)).findFirst();
            isComplete &= absent.isEmpty();
            configurer.dismiss();
            absent.ifPresentOrElse(
                    name -> report.unsupported(configurer, missing(name)),
                    () -> report.takenOver(configurer.place(), Text.EMPTY));
        }
        if (!isComplete) {
            // The missing file may replace a default password of the others.
            values.clear();
        }
        if (files.has(PLACEHOLDERS)) {
            values.putAll(files.properties(PLACEHOLDERS));
        }
        return values;
    }

    private static boolean isConfigurer(Element element) {
        return element.name.endsWith("property-placeholder")
                || element.raw("class").endsWith("PlaceholderConfigurer");
    }

    private static List<String> locations(Element configurer) {
        for (Element each : configurer.tree().toList()) {
            if (each.has("placeholderPrefix") || each.raw("name").equals("placeholderPrefix")) {
                throw GivenFiles.invalid(
                        each.place().file(),
                        each.place().line(),
                        Text.of(
                                "ACTIVEMQ_PLACEHOLDER_PREFIX",
                                "Only placeholders with the default prefix can be read"));
            }
        }
        return configurer
                .tree()
                .flatMap(each ->
                        Stream.concat(each.values().stream(), Stream.of(each.content.toString())))
                .flatMap(text -> Stream.of(text.split(",")))
                .map(String::strip)
                .filter(text -> text.endsWith(".properties") || text.matches("(file|classpath):.*"))
                .map(GivenFiles::nameOf)
                .toList();
    }

    private String fill(String text, Map<String, String> values, Element element) {
        String filled = text;
        for (int depth = 0; depth < NESTING_MAX && filled.contains("${"); depth++) {
            filled = PLACEHOLDER.matcher(filled).replaceAll(at -> valueOf(at, values, element));
        }
        return filled;
    }

    private String valueOf(MatchResult placeholder, Map<String, String> values, Element element) {
        String value = values.get(placeholder.group(1));
        grownChars += value == null ? 0 : value.length();
        if (grownChars > GROWTH_CHARS_MAX) {
            throw GivenFiles.invalid(
                    element.place().file(),
                    element.place().line(),
                    Text.of("ACTIVEMQ_PLACEHOLDER_SIZE", "The placeholders expand to over 4 MiB"));
        }
        // Spring decrypts each value alone, so an encrypted part leaves the whole text unknown.
        return Matcher.quoteReplacement(
                value == null || Element.isEncrypted(value) ? placeholder.group() : value);
    }
}
