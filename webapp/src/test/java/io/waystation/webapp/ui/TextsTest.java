package io.waystation.webapp.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

final class TextsTest {
    private static final Pattern ARGUMENT = Pattern.compile("\\{\\d+");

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
