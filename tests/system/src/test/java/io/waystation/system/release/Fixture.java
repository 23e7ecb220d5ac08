package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Waystation;
import io.waystation.system.drill.ThreeNodes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** The data directories of killed nodes of a release, and what they must contain. */
record Fixture(Path directory, String strategy) {

    static final String BACKUP = "backup";
    private static final String EXPECTED = "expected.json";

    /**
     * Omits the OSGi cache, the process id, the disk reserve and preallocated empty journal files.
     */
    private static final Pattern STORED =
            Pattern.compile(
                    "expected.json|backup/.*|n[0-9]/data/(?!container/|emergency-reserve|node.state|.*/spare-).*");

    /**
     * The content of a fixture.
     *
     * @param responses by HTTP path, as the writing release gave them
     */
    record Expected(SampleData data, Map<String, JsonNode> responses) {}

    /** A fixture of the previous release. */
    Fixture(String strategy) {
        this(Release.RECORDED, strategy);
    }

    /** The golden file with the {@link OutputShapes} of the previous release on this fixture. */
    Path shapes() {
        return directory.resolve("output-" + strategy + ".txt");
    }

    private Path archive() {
        return directory.resolve("home-" + strategy + ".zip");
    }

    void pack(Path folder, Expected expected) throws IOException {
        ThreeNodes.JSON.writeValue(folder.resolve(EXPECTED).toFile(), expected);
        try (Stream<Path> files = Files.walk(folder);
                ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive()))) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = folder.relativize(file).toString();
                if (STORED.matcher(name).matches()) {
                    zip.putNextEntry(new ZipEntry(name));
                    Files.copy(file, zip);
                }
            }
        }
    }

    Expected unpack(Path folder) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        return ThreeNodes.JSON.readValue(folder.resolve(EXPECTED).toFile(), Expected.class);
    }

    /** Starts the nodes on this fixture and checks all of its content. */
    void openAndVerify(Deployment nodes) throws IOException {
        Expected expected = unpack(nodes.folder());
        nodes.reopen();
        nodes.cluster().start(nodes.nodes(), Deployment.TIMEOUT);
        try (ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            api.signIn();
            if (strategy.equals("sync")) {
                // If all replicas have moved to another disk, only an operator can elect one.
                Deployment.eventually()
                        .until(
                                () ->
                                        nodes.cluster()
                                                        .status()
                                                        .master(Deployment.GROUP)
                                                        .isPresent()
                                                || api.post(
                                                                "/broker-groups/g1/unclean-election",
                                                                Map.of("node", Deployment.FIRST))
                                                        .isObject());
            }
            nodes.cluster().awaitInSync(Deployment.TIMEOUT);
            expected.responses()
                    .forEach(
                            (path, recorded) -> {
                                JsonNode actual = api.get(path);
                                assertTrue(
                                        contains(actual, recorded),
                                        () -> path + ": " + actual + " lacks " + recorded);
                            });
            expected.data().verify(client);
        }
    }

    /** Additional fields and elements are permitted. */
    private static boolean contains(JsonNode actual, JsonNode recorded) {
        if (recorded.isArray()) {
            return recorded.valueStream()
                    .allMatch(
                            element ->
                                    actual.valueStream().anyMatch(each -> contains(each, element)));
        }
        return recorded.isObject()
                ? recorded.propertyStream()
                        .allMatch(field -> contains(actual.path(field.getKey()), field.getValue()))
                : recorded.equals(actual);
    }
}
