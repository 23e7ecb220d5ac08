package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.client.Waystation;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Assumptions;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * An archive of node data directories, together with their expected content. The data was written
 * by nodes of an earlier release, which were then killed.
 *
 * @param name the name of the replication strategy that the nodes used, or {@link #SITES} or {@link
 *     #GROUPS}
 */
record Fixture(Released release, String name) {

    /** The name of the fixture with two linked sites. */
    static final String SITES = "sites";

    /**
     * The name of the fixture with two broker groups. It has only the {@link SampleData}, the
     * {@link ReaderData} and the {@link BalancerData}.
     */
    static final String GROUPS = "groups";

    /**
     * The file with the CA certificate that clients trust. It exists only if the nodes enforce TLS.
     */
    static final String AUTHORITY = "ca.pem";

    static final String BACKUP = "backup";
    static final String CLUSTER_BACKUPS = "cluster-backups";
    private static final String EXPECTED = "expected.json";

    /**
     * Matches the files to archive. Omits the OSGi cache, the process id, the disk reserve,
     * preallocated empty journal files, and the files in {@code etc} that the test or the
     * installation provides.
     */
    private static final Pattern STORED =
            Pattern.compile(
                    "expected.json|added.json|ca.pem|backup/.*|cluster-backups/.*|[nab][0-9]/plugins/.*"
                        + "|[nab][0-9]/etc/(?!waystation.properties$|jvm.options|logback.xml).*"
                        + "|[nab][0-9]/data/(?!container/|emergency-reserve|node.state|.*/spare-).*");

    private static final Pattern DATA = Pattern.compile("[nab][0-9]/data/");

    /**
     * The expected content of a fixture.
     *
     * @param responses the HTTP responses of the release that wrote the fixture, by path
     */
    record Expected(SampleData data, Map<String, JsonNode> responses) {}

    /** Creates stopped, empty nodes with this fixture's topology. */
    Deployment deploy(Release program, Path directory) {
        if (name.equals(GROUPS)) {
            return new Deployment(
                    program,
                    Deployment.plan("sync", 2, RotatedSecrets.CLUSTER_SETTINGS),
                    directory);
        }
        Map<String, String> settings = new HashMap<>();
        if (release.hasLevelFour()) {
            settings.putAll(SparseData.SETTINGS);
        }
        if (name.equals(SITES)) {
            return new Deployment(program, Deployment.planOfTwoSites("raft", settings), directory);
        }
        settings.putAll(RotatedSecrets.CLUSTER_SETTINGS);
        return new Deployment(program, Deployment.plan(name, 1, settings), directory);
    }

    /** Returns whether the nodes have the {@link MigrationData} and the {@link BridgeData}. */
    boolean hasOptionalPlugins() {
        return release.hasLevelFour() && List.of("single", "sync").contains(name);
    }

    /** Returns whether the nodes have the {@link EchoPlugin}. */
    boolean hasEchoPlugin() {
        return hasClusterBackup() || (release.hasLevelFive() && name.equals("single"));
    }

    boolean hasClusterBackup() {
        return release.hasLevelThree() && name.equals("sync");
    }

    /** Returns the golden file with the release's {@link OutputShapes} for this fixture. */
    Path shapes() {
        return release.recorded().resolve("output-" + name + ".txt");
    }

    private Path archive() {
        return release.recorded().resolve("home-" + name + ".zip");
    }

    void pack(Deployment nodes, Expected expected) throws IOException {
        pack(nodes, expected, archive());
    }

    static void pack(Deployment nodes, Expected expected, Path archive) throws IOException {
        Path directory = nodes.directory();
        TestCluster.JSON.writeValue(directory.resolve(EXPECTED).toFile(), expected);
        try (Stream<Path> files = Files.walk(directory);
                ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String entry = directory.relativize(file).toString();
                if (STORED.matcher(entry).matches()
                        && !BridgeData.isClient(file, nodes.release())) {
                    zip.putNextEntry(new ZipEntry(entry));
                    Files.copy(file, zip);
                }
            }
        }
    }

    Expected unpack(Path directory) throws IOException {
        return unpack(archive(), directory);
    }

    private static Expected unpack(Path archive, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
                Matcher data = DATA.matcher(entry.getName());
                if (data.lookingAt()) {
                    // A ZIP file has no permissions, and a node raises an alarm if others can read
                    // its data.
                    Files.setPosixFilePermissions(
                            directory.resolve(data.group()),
                            PosixFilePermissions.fromString("rwx------"));
                }
            }
        }
        return TestCluster.JSON.readValue(directory.resolve(EXPECTED).toFile(), Expected.class);
    }

    /**
     * Unpacks this fixture into the nodes' directories, starts the nodes, and verifies all of the
     * fixture's content.
     */
    void openAndVerify(Deployment nodes) throws Exception {
        openAndVerify(nodes, archive());
    }

    /** Does the same with another archive that has this fixture's content. */
    void openAndVerify(Deployment nodes, Path archive) throws Exception {
        Expected expected = unpack(archive, nodes.directory());
        assumeValid(nodes.directory().resolve(AUTHORITY));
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

    /**
     * Starts nodes that already have this fixture's data, and verifies all of the fixture's
     * content.
     */
    void startAndVerify(Deployment nodes, Expected expected) throws Exception {
        nodes.reopen();
        nodes.cluster().start(nodes.nodes(), Deployment.TIMEOUT);
        try (ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            api.signIn();
            if (name.equals("sync") && !release.hasLevelThree()) {
                // If all replicas have been moved to another disk, only an operator can elect a
                // master, so request an unclean election. Retry until there is a master, because
                // the request can race with an automatic election.
                Deployment.eventually()
                        .until(() ->
                                nodes.cluster().status().master(Deployment.GROUP).isPresent()
                                        || api.post(
                                                        "/broker-groups/g1/unclean-election",
                                                        Map.of("node", Deployment.FIRST))
                                                .isObject());
            }
            nodes.cluster().awaitInSync(Deployment.TIMEOUT);
            expected.responses()
                    .forEach((path, recorded) -> {
                        if (path.equals("/cluster")) {
                            // The first start raises an older home to the last release's level.
                            ((ObjectNode) recorded).put("featureLevel", Released.LATEST.level());
                        }
                        // New records push the recorded ones off the audit log's first
                        // page.
                        JsonNode actual =
                                api.get(path.equals("/audit") ? "/audit?limit=1000" : path);
                        assertTrue(
                                contains(actual, recorded),
                                () -> path + ": " + actual + " lacks " + recorded);
                    });
            if (name.equals(GROUPS)) {
                verifyGroups(nodes, api, client, expected.data());
                return;
            }
            if (name.equals(SITES)) {
                // Only the primary site's API lists the topic policies.
                verifyLevelFourSettings(nodes, api);
                // Switch over, so that the data is verified at the site that received it by
                // mirroring.
                nodes.switchOver("b");
                if (release.hasLevelThree()) {
                    nodes.awaitSynchronousLink();
                }
            }
            expected.data().verify(client);
            if (release.hasLevelTwo()) {
                new JmsData(nodes, nodes.release(), "").verify(api);
            }
            if (release.hasLevelThree()) {
                new LevelThreeData(nodes, nodes.release()).verify(api);
            }
            if (hasEchoPlugin()) {
                EchoPlugin.verify(nodes, api);
            }
            if (release.hasLevelFour()) {
                new SparseData(nodes).verify();
            }
            if (!name.equals(SITES)) {
                verifyLevelFourSettings(nodes, api);
            }
            if (hasOptionalPlugins()) {
                new MigrationData(nodes).verify(api);
                new BridgeData(nodes).verify(api);
            }
        }
        // Only the primary site's API lists the removed messages.
        String primary = name.equals(SITES) ? "b1" : Deployment.FIRST;
        try (ConsoleApi api = new ConsoleApi(nodes.cluster().home(primary))) {
            verifyLevelFive(nodes, api, expected.data());
            verifyLevelSix(nodes, api);
        }
    }

    private static void verifyGroups(
            Deployment nodes, ConsoleApi api, Waystation client, SampleData data) throws Exception {
        nodes.awaitWritable();
        data.verify(client);
        new ReaderData(nodes).verify();
        new BalancerData(nodes).verify(api);
    }

    private void verifyLevelFive(Deployment nodes, ConsoleApi api, SampleData data)
            throws Exception {
        if (release.hasLevelFive()) {
            api.signIn();
            new LevelFiveData(nodes).verify(api);
            try (JmsBacklog backlog = new JmsBacklog(nodes)) {
                backlog.verify(api, data.becomesDue());
            }
        }
    }

    private void verifyLevelSix(Deployment nodes, ConsoleApi api) throws Exception {
        if (release.hasLevelSix()) {
            new ProtocolData(nodes).verify(api);
            new PriorityData(nodes).verify(api);
            try (PackedBacklog backlog = new PackedBacklog(nodes)) {
                backlog.verify(api);
            }
        }
    }

    private void verifyLevelFourSettings(Deployment nodes, ConsoleApi api) throws Exception {
        if (release.hasLevelFour()) {
            new LevelFourData(nodes).verify(api);
            new RotatedSecrets(nodes).verify(api);
        }
    }

    /** Verifies the content, beyond the {@link SampleData}, of a backup that was restored. */
    void verifyRestored(Deployment nodes, ConsoleApi api, Expected expected) throws Exception {
        if (release.hasLevelTwo()) {
            api.signIn();
            new JmsData(nodes, nodes.release(), "").verify(api);
        }
        if (release.hasLevelThree()) {
            new LevelThreeData(nodes, nodes.release()).verifyBackedUp(api);
            assertEquals("shared", api.get("/settings").path("GRPC_NAMESPACES").asText());
        }
        if (release.hasLevelFour()) {
            new SparseData(nodes).verifyRestored();
            new LevelFourData(nodes).verify(api);
        }
        verifyLevelFive(nodes, api, expected.data());
        verifyLevelSix(nodes, api);
        if (release.hasLevelFive()) {
            verifyRestoredAttachments(nodes, api, expected);
        }
    }

    private void verifyRestoredAttachments(Deployment nodes, ConsoleApi api, Expected expected)
            throws IOException {
        LevelFiveData.verifyRestoredAuditLog(api, expected.responses().get(LevelFiveData.AUDIT));
        if (hasEchoPlugin()) {
            EchoPlugin.verify(nodes, api);
        }
        if (hasOptionalPlugins()) {
            new BridgeData(nodes).verifyRestored(api);
        }
    }

    /**
     * Returns whether {@code actual} contains {@code recorded}. Additional fields and elements are
     * allowed.
     */
    static boolean contains(JsonNode actual, JsonNode recorded) {
        if (recorded.isArray()) {
            return recorded.valueStream()
                    .allMatch(element ->
                            actual.valueStream().anyMatch(each -> contains(each, element)));
        }
        return recorded.isObject()
                ? recorded.propertyStream()
                        .allMatch(field -> contains(actual.path(field.getKey()), field.getValue()))
                : recorded.equals(actual);
    }
}
