package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Waystation;
import io.waystation.system.drill.ThreeNodes;

import org.junit.jupiter.api.Assumptions;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The data directories of killed nodes of a release, and what they must contain.
 *
 * @param name a replication strategy, or {@link #SITES}
 */
record Fixture(Released release, String name) {

    /** Two linked sites. */
    static final String SITES = "sites";

    /** The CA that clients were given; present if the nodes enforce TLS. */
    static final String AUTHORITY = "ca.pem";

    static final String BACKUP = "backup";
    private static final String EXPECTED = "expected.json";

    /**
     * Omits the OSGi cache, the process id, the disk reserve and preallocated empty journal files.
     */
    private static final Pattern STORED =
            Pattern.compile(
                    "expected.json|ca.pem|backup/.*|[nab][0-9]/data/(?!container/|emergency-reserve|node.state|.*/spare-).*");

    /**
     * The content of a fixture.
     *
     * @param responses by HTTP path, as the writing release gave them
     */
    record Expected(SampleData data, Map<String, JsonNode> responses) {}

    /** Returns stopped, empty nodes of the shape of this fixture. */
    Deployment deploy(Release program, Path folder) {
        return name.equals(SITES)
                ? Deployment.ofTwoSites(program, "raft", folder)
                : new Deployment(program, name, 1, folder);
    }

    /** The golden file with the {@link OutputShapes} of the release on this fixture. */
    Path shapes() {
        return release.recorded().resolve("output-" + name + ".txt");
    }

    private Path archive() {
        return release.recorded().resolve("home-" + name + ".zip");
    }

    void pack(Path folder, Expected expected) throws IOException {
        ThreeNodes.JSON.writeValue(folder.resolve(EXPECTED).toFile(), expected);
        try (Stream<Path> files = Files.walk(folder);
                ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive()))) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String entry = folder.relativize(file).toString();
                if (STORED.matcher(entry).matches()) {
                    zip.putNextEntry(new ZipEntry(entry));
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
    void openAndVerify(Deployment nodes) throws Exception {
        Expected expected = unpack(nodes.folder());
        assumeValid(nodes.folder().resolve(AUTHORITY));
        startAndVerify(nodes, expected);
    }

    private static void assumeValid(Path authority) throws Exception {
        if (Files.exists(authority)) {
            try (InputStream in = Files.newInputStream(authority)) {
                X509Certificate certificate =
                        (X509Certificate)
                                CertificateFactory.getInstance("X.509").generateCertificate(in);
                Instant now = Instant.now();
                Assumptions.assumeTrue(
                        certificate.getNotBefore().toInstant().isBefore(now)
                                && certificate.getNotAfter().toInstant().isAfter(now),
                        "The fixture's CA is not valid at " + now);
            }
        }
    }

    /** Starts nodes that have the data of this fixture, and checks all of its content. */
    void startAndVerify(Deployment nodes, Expected expected) throws Exception {
        nodes.reopen();
        nodes.cluster().start(nodes.nodes(), Deployment.TIMEOUT);
        try (ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            api.signIn();
            if (name.equals("sync")) {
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
            if (name.equals(SITES)) {
                // The data is verified at the site that has only mirrored it.
                nodes.switchOver("b");
            }
            expected.data().verify(client);
            if (release.hasLevelTwo()) {
                new JmsData(nodes, nodes.release(), "").verify(api);
            }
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
