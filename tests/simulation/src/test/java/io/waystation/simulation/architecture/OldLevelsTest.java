package io.waystation.simulation.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks that only the conversion packages tell the feature levels below the latest one apart. It
 * reads the sources, because a comparison with a number leaves no dependency in a class file.
 */
final class OldLevelsTest {
    private static final Path ROOT = Path.of("../..");
    private static final Set<String> SKIPPED = Set.of("conversion", "target", "node_modules");

    private static final Pattern OLD_LEVEL =
            Pattern.compile(
                    String.join(
                            "|",
                            "FeatureLevel\\.V[1-6]\\b",
                            "FeatureLevel V[1-6]\\b",
                            "(?<!BASE = )new FeatureLevel\\([1-6]\\)",
                            "(?:feature|supported)Level(?:\\(\\)|\"\\)\\.asInt\\(\\))?\\s*(?:[<>]=?|[!=]=)\\s*[1-6]\\b",
                            "level\\(\\)\\.number\\(\\)\\s*(?:[<>]=?|[!=]=)\\s*[1-6]\\b",
                            "[a-z]Level[1-6]\\(",
                            "features(?:\\(\\))?\\.convertedFrom\\("));

    @Test
    void noProductCodeOutsideAConversionNamesAnOldLevel() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String directory : List.of("bundles", "plugins", "webapp")) {
            addSources(ROOT.resolve(directory), sources);
        }
        assertTrue(sources.stream().anyMatch(file -> file.endsWith("FeatureLevel.java")));
        List<String> found = new ArrayList<>();
        for (Path file : sources) {
            String text = Files.readString(file);
            if (text.contains("Level") || text.contains("features")) {
                OLD_LEVEL
                        .matcher(text)
                        .results()
                        .forEach(match -> found.add(file.getFileName() + ": " + match.group()));
            }
        }
        assertEquals(List.of(), found);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "features.isEnabled(FeatureLevel.V4)",
                "features.isEnabled(new FeatureLevel(5))",
                "status.featureLevel() >= 3",
                "status.path(\"supportedLevel\").asInt() < 3",
                "features.level().number() == 1",
                "log.isEverySiteAtLevel4()",
                "features.convertedFrom()"
            })
    void recognizesAGate(String code) {
        assertTrue(OLD_LEVEL.matcher(code).find());
    }

    private static void addSources(Path start, List<Path> sources) throws IOException {
        Files.walkFileTree(
                start,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path directory, BasicFileAttributes attributes) {
                        return directory.endsWith("src/test")
                                        || SKIPPED.stream().anyMatch(directory::endsWith)
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (file.toString().endsWith(".java")) {
                            sources.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
    }
}
