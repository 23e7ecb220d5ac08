package io.waystation.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Uses a tree in which {@code top} depends on {@code store} through {@code broker}. */
final class FingerprintsTest {
    private static final List<String> MODULES = List.of("store", "broker", "top");

    @TempDir Path root;

    @ParameterizedTest
    @CsvSource({
        "store/src/test/java/StoreTest.java, store",
        "broker/src/test/java/BrokerTest.java, broker",
        "top/releases/fixture.zip, top",
        "broker/src/main/java/Broker.java, broker top",
        "store/src/main/java/Store.java, store broker top",
        "etc/jvm.options, store broker top",
        "docs/images/overview.png, ''",
        "store/README.md, ''",
        "tests/results.tsv, ''"
    })
    void aChangeOutdatesOnlyTheModulesThatDependOnIt(String file, String outdated)
            throws IOException {
        Fingerprints before = read(create(root));
        write(root.resolve(file), "changed");
        Fingerprints after = read(root);

        assertEquals(
                outdated,
                MODULES.stream()
                        .filter(module -> !before.of(unit(module)).equals(after.of(unit(module))))
                        .collect(Collectors.joining(" ")));
    }

    @Test
    void equalSourcesHaveEqualFingerprintsInAnotherDirectory() throws IOException {
        assertEquals(
                read(create(root.resolve("here"))).of(unit("top")),
                read(create(root.resolve("there"))).of(unit("top")));
    }

    @Test
    void aPageWithCommandsOutdatesOnlyTheSuiteThatRunsThem() throws IOException {
        Unit reader = new Unit("recovery", "top", "FirstTest");
        write(root.resolve("docs/recovery.md"), "waystation start");
        Fingerprints before = read(create(root));
        write(root.resolve("docs/recovery.md"), "waystation run");
        Fingerprints after = read(root);

        assertNotEquals(before.of(reader), after.of(reader));
        assertEquals(before.of(unit("top")), after.of(unit("top")));
    }

    private static Unit unit(String module) {
        return new Unit(Unit.SHORT, module, "FirstTest");
    }

    private static Path create(Path tree) throws IOException {
        write(
                tree.resolve("pom.xml"),
                "<project><modules><module>store</module><module>broker</module>"
                        + "<module>top</module></modules></project>");
        String previous = "junit";
        for (String module : MODULES) {
            write(
                    tree.resolve(module + "/pom.xml"),
                    """
                    <project><artifactId>%s</artifactId><dependencies>
                    <dependency><artifactId>%s</artifactId></dependency></dependencies></project>
                    """
                            .formatted(module, previous));
            write(tree.resolve(module + "/src/test/java/FirstTest.java"), "");
            previous = module;
        }
        return tree;
    }

    private static Fingerprints read(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            return new Fingerprints(
                    new Reactor(tree),
                    PathTable.parse(List.of("docs/ ->", "docs/recovery.md -> recovery")),
                    files.map(file -> tree.relativize(file).toString()).toList());
        }
    }

    private static void write(Path file, String content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }
}
