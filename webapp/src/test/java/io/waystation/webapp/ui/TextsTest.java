package io.waystation.webapp.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

final class TextsTest {
    private static final Pattern ARGUMENT = Pattern.compile("\\{\\d+");

    private static final Pattern KEY_IN_BUNDLE = Pattern.compile("(?m)^([\\w.-]+) *=");

    private static final Pattern KEY_IN_SOURCE =
            Pattern.compile(
                    "(?:getTranslation|\\.(?:text|link|time|number))\\(\\s*\"(\\w+(?:\\.\\w+)+)\"[,)]");

    private static final Pattern KEY_WITHOUT_ARGUMENTS =
            Pattern.compile("getTranslation\\(\\s*\"([\\w.]+)\"\\)");

    @Test
    void everyTextIsTranslatedWithTheSameArguments() {
        for (String bundle : Texts.BUNDLES) {
            assertEquals(arguments(bundle), arguments(bundle + "_zh_CN"), bundle);
        }
    }

    @Test
    void noKeyIsInTwoBundles() {
        Set<String> keys = new HashSet<>();
        for (String bundle : Texts.BUNDLES) {
            Texts.load(bundle).stringPropertyNames().forEach(key -> assertTrue(keys.add(key), key));
        }
    }

    /**
     * The second text would silently replace the first, on a page where it means something else.
     */
    @Test
    void noKeyIsInOneBundleTwice() throws IOException {
        Set<String> repeated = new TreeSet<>();
        try (Stream<Path> files =
                Files.list(Path.of("src/main/resources/io/waystation/webapp/texts"))) {
            for (Path file : files.toList()) {
                Set<String> keys = new HashSet<>();
                KEY_IN_BUNDLE
                        .matcher(Files.readString(file))
                        .results()
                        .map(match -> match.group(1))
                        .filter(key -> !keys.add(key))
                        .forEach(repeated::add);
            }
        }
        assertEquals(Set.of(), repeated);
    }

    /** The browser tests miss the texts of panels that appear only after a fault. */
    @Test
    void everyKeyInTheSourceHasAText() throws IOException {
        Set<String> keys = new HashSet<>();
        Texts.BUNDLES.forEach(bundle -> keys.addAll(Texts.load(bundle).stringPropertyNames()));
        Set<String> used = keysInSource(KEY_IN_SOURCE);
        assertTrue(used.removeAll(keys), "The source uses no text");
        assertEquals(Set.of(), used);
    }

    @Test
    void onlyTheBrowserFillsInArgumentsLater() throws IOException {
        Set<String> bare = keysInSource(KEY_WITHOUT_ARGUMENTS);
        Set<String> unfilled = new TreeSet<>();
        for (String bundle : Texts.BUNDLES) {
            arguments(bundle)
                    .forEach((key, arguments) -> {
                        if (bare.contains(key) && !arguments.isEmpty()) {
                            unfilled.add(key);
                        }
                    });
        }
        assertEquals(Set.of("liveness.age"), unfilled);
    }

    private static Set<String> keysInSource(Pattern use) throws IOException {
        Set<String> keys = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java/io/waystation/webapp/ui"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                use.matcher(Files.readString(file))
                        .results()
                        .forEach(match -> keys.add(match.group(1)));
            }
        }
        return keys;
    }

    private static Map<String, Set<String>> arguments(String bundle) {
        Properties texts = Texts.load(bundle);
        Map<String, Set<String>> arguments = new TreeMap<>();
        for (String key : texts.stringPropertyNames()) {
            arguments.put(
                    key,
                    ARGUMENT.matcher(texts.getProperty(key))
                            .results()
                            .map(match -> match.group())
                            .collect(Collectors.toSet()));
        }
        return arguments;
    }
}
