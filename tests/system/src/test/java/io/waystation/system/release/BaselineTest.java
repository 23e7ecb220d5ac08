package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that the Java API, commands, flags and settings of the last release's manual still exist.
 * Additions are allowed.
 */
final class BaselineTest {

    @ParameterizedTest
    @FieldSource("io.waystation.system.release.JavaApi#MODULES")
    void javaApiIsCompatible(String module) throws Exception {
        List<String> released = baseline("api-" + module + ".txt");
        assertEquals(
                List.of(), breaks(Set.copyOf(released), JavaApi.describe(Release.CURRENT, module)));
    }

    @Test
    void removalsAndNewAbstractMethodsAreBreaks() {
        Set<String> released = Set.of("A: extensible", "A: void a()", "A: abstract void b()");
        Set<String> current =
                Set.of(
                        "A: extensible",
                        "A: void b()",
                        "A: abstract void c()",
                        "A: void d()",
                        "B: abstract void e()");
        assertEquals(
                List.of("removed A: void a()", "added A: abstract void c()"),
                breaks(released, current));
    }

    @Test
    void anInterfaceThatOnlyTheNodeImplementsMayGainAbstractMethodsButNotLoseAny() {
        Set<String> released = Set.of("A: void a()", "A: void b()");
        Set<String> current =
                Set.of("A: extensible", "A: abstract void b()", "A: abstract void c()");

        assertEquals(List.of("removed A: void a()"), breaks(released, current));
    }

    @Test
    void commandsFlagsAndSettingsRemain() throws Exception {
        Set<String> missing = new TreeSet<>(baseline("cli.txt"));
        missing.removeAll(CommandSyntax.describe(Release.CURRENT));
        assertEquals(Set.of(), missing);
    }

    @Test
    void theSpiExportsVersionsInTheRangeThatReleasedPluginsImport() throws IOException {
        try (JarFile jar = new JarFile(Release.CURRENT.jar("spi").toFile())) {
            String exports = jar.getManifest().getMainAttributes().getValue("Export-Package");
            assertEquals(
                    List.of("0"),
                    Pattern.compile("version=\"([0-9]+)")
                            .matcher(exports)
                            .results()
                            .map(version -> version.group(1))
                            .distinct()
                            .toList(),
                    exports);
        }
    }

    private static List<String> baseline(String file) throws IOException {
        return Files.readAllLines(Released.LATEST.recorded().resolve(file));
    }

    private static List<String> breaks(Set<String> released, Set<String> current) {
        Set<String> callable =
                current.stream().map(BaselineTest::withoutAbstract).collect(Collectors.toSet());
        Stream<String> removed =
                released.stream()
                        .filter(line -> !callable.contains(withoutAbstract(line)))
                        .map(line -> "removed " + line);
        Stream<String> added =
                current.stream()
                        .filter(line -> line.contains(JavaApi.ABSTRACT) && !released.contains(line))
                        .filter(line -> released.contains(typeOf(line) + JavaApi.EXTENSIBLE))
                        .map(line -> "added " + line);
        return Stream.concat(removed.sorted(), added.sorted()).toList();
    }

    private static String withoutAbstract(String line) {
        return line.replace(JavaApi.ABSTRACT, ": ");
    }

    private static String typeOf(String line) {
        return line.substring(0, line.indexOf(':'));
    }
}
