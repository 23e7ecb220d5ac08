package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that each release's Java API, commands, flags and settings still exist. Additions are
 * allowed.
 */
final class BaselineTest {

    static Stream<Arguments> modules() {
        return Stream.of(Released.values())
                .flatMap(release ->
                        JavaApi.modules(release).stream()
                                .map(module -> Arguments.of(release, module)));
    }

    @ParameterizedTest
    @MethodSource("modules")
    void javaApiIsCompatible(Released release, String module) throws Exception {
        List<String> released =
                Files.readAllLines(release.recorded().resolve("api-" + module + ".txt"));
        assertEquals(
                List.of(), breaks(Set.copyOf(released), JavaApi.describe(Release.CURRENT, module)));
    }

    /** A record pattern breaks with any new component, even if the old constructor remains. */
    @Test
    void recordsKeepTheirComponents() throws Exception {
        Set<String> released =
                Set.copyOf(Files.readAllLines(Released.LATEST.recorded().resolve("api-spi.txt")));
        List<String> constructors =
                JavaApi.describe(Release.CURRENT, "spi").stream()
                        .filter(line -> line.contains(JavaApi.CANONICAL))
                        .filter(line -> released.contains(line.replaceFirst(":.*", ": is Record")))
                        .map(line -> line.replace(JavaApi.CANONICAL, ": "))
                        .toList();
        assertFalse(constructors.isEmpty());
        assertEquals(
                List.of(), constructors.stream().filter(line -> !released.contains(line)).toList());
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
    void anInterfaceThatOnlyTheNodeImplementsMayGainMethodsButNotLoseThem() {
        Set<String> released = Set.of("A: extensible", "A: abstract void a()");
        Set<String> current = Set.of("A: extensible", "A: provided", "A: abstract void b()");

        assertEquals(List.of("removed A: abstract void a()"), breaks(released, current));
    }

    @ParameterizedTest
    @EnumSource
    void commandsFlagsAndSettingsRemain(Released release) throws Exception {
        Set<String> missing =
                new TreeSet<>(Files.readAllLines(release.recorded().resolve("cli.txt")));
        missing.removeAll(CommandSyntax.describe(Release.CURRENT));
        assertEquals(Set.of(), missing);
    }

    @ParameterizedTest
    @ValueSource(strings = {"spi", "wire", "client", "raft", "lmdb-binding"})
    void exportedVersionsStayInTheRangeThatReleasedPluginsImport(String module) throws IOException {
        try (JarFile jar = new JarFile(Release.CURRENT.jar(module).toFile())) {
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

    private static List<String> breaks(Set<String> released, Set<String> current) {
        Stream<String> removed =
                released.stream()
                        .filter(line ->
                                !current.contains(line)
                                        && !current.contains(line.replace(JavaApi.ABSTRACT, ": ")))
                        .map(line -> "removed " + line);
        Stream<String> added =
                current.stream()
                        .filter(line -> line.contains(JavaApi.ABSTRACT) && !released.contains(line))
                        .filter(line -> released.contains(typeOf(line) + JavaApi.EXTENSIBLE))
                        .filter(line -> !current.contains(typeOf(line) + JavaApi.PROVIDED))
                        .map(line -> "added " + line);
        return Stream.concat(removed.sorted(), added.sorted()).toList();
    }

    private static String typeOf(String line) {
        return line.substring(0, line.indexOf(':'));
    }
}
