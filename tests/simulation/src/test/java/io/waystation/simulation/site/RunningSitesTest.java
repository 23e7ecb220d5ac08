package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SharedSettings;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.site.SiteStatus;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.EmbeddedNodes;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Changes the site configuration of whole nodes: a cluster "a" and a standalone node "b". */
@Tag("full")
@Tag("sites")
final class RunningSitesTest {
    private static final List<String> CLUSTER = List.of("a1", "a2", "a3");
    private static final String MIRROR = "b1";
    private static final Map<String, String> STORE_SETTINGS =
            Map.of(
                    "store.segment.bytes", "1MB",
                    "store.journal.firstFileBytes", "65536",
                    "store.journal.fileBytes", "262144");

    @TempDir private Path directory;
    private EmbeddedNodes nodes;

    @BeforeEach
    void create() throws Exception {
        nodes = new EmbeddedNodes(directory, STORE_SETTINGS);
        for (String name : CLUSTER) {
            Map<String, String> settings = nodes.listedSettings(name, CLUSTER, "g1");
            if (name.equals("a3")) {
                settings.put("node.roles", "nameserver,broker");
            }
            nodes.create(name, settings);
        }
        nodes.create(MIRROR, nodes.standaloneSettings(MIRROR));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void runningSitesArePairedAndStayFencedWithoutTheirDataOrController() throws Exception {
        Set<String> leakingChannels = ConcurrentHashMap.newKeySet();
        nodes.network()
                .observePlaintext((channel, message) -> {
                    if (ISO_8859_1.decode(message).toString().contains("PRIVATE")) {
                        leakingChannels.add(channel);
                    }
                });
        for (String name : nodes.names()) {
            nodes.start(name);
        }
        nodes.await("a send", this::isAcceptedByA);
        SiteKeys keys =
                SiteKeys.of(new CertificateIssuer(directory).selfSigned("link", List.of(), 1));
        EmbeddedNode mirror = nodes.node(MIRROR);

        try (ServerSocket other =
                new ServerSocket(
                        nodes.port(MIRROR, EmbeddedNodes.LINK),
                        1,
                        InetAddress.getLoopbackAddress())) {
            long revision = change(MIRROR, old -> paired(old, "b", keys));
            String problems = mirror.sites().status().problems().toString();
            assertTrue(problems.contains("Cannot open dr.port"), problems);
            assertNotEquals(revision, mirror.sites().status().appliedRevision());
            assertFalse(isAccepted(MIRROR));
        }
        long revision = change("a1", old -> paired(old, "a", keys));
        for (String name : nodes.names()) {
            EmbeddedNode node = nodes.node(name);
            nodes.await("the revision", () -> node.sites().status().appliedRevision() >= revision);
            nodes.await("the latest revision", () -> isCurrent(node));
            nodes.await(
                    "the settings exchange", () -> node.service(SharedSettings.class).isPresent());
        }
        nodes.await("mirroring", this::isMirroring);
        assertEquals(List.of(), mirror.sites().status().problems());

        // The sites store each other's node ids in further revisions.
        long atA = nodes.node("a1").sites().status().appliedRevision();
        long atB = mirror.sites().status().appliedRevision();
        for (String name : nodes.names()) {
            nodes.node(name).kill();
        }
        Files.move(mirror.data(), directory.resolve("lost"));
        Files.createDirectory(mirror.data());
        nodes.start(MIRROR);
        nodes.await("a master", () -> status(MIRROR).isMaster());
        assertFalse(isAccepted(MIRROR));
        nodes.start("a3");
        assertEquals(keys, nodes.node("a3").sites().current().keys());

        nodes.start("a1");
        nodes.start("a2");
        nodes.await("mirroring", this::isMirroring);
        assertTrue(change("a2", SiteConfiguration::unpaired) > atA);
        assertTrue(change(MIRROR, SiteConfiguration::unpaired) > atB);
        for (String name : nodes.names()) {
            nodes.await("the last revision", () -> isCurrent(nodes.node(name)));
        }
        nodes.await("a send", this::isAcceptedByA);
        assertFalse(isAccepted(MIRROR));
        assertEquals(Optional.empty(), mirror.service(DisasterRecovery.class));
        assertEquals(Set.of(), leakingChannels, "the link's private key in plaintext");
    }

    private SiteConfiguration paired(SiteConfiguration old, String site, SiteKeys keys) {
        String all =
                nodes.names().stream()
                        .map(name -> name.charAt(0) + "@" + nodes.linkAddress(name))
                        .collect(Collectors.joining(","));
        return old.withKeys(keys).with(Map.of("site", site, "primary", "a", "nodes", all));
    }

    /** Changes a site, checks that this takes exactly one revision, and returns that. */
    private long change(String name, UnaryOperator<SiteConfiguration> change) {
        AtomicLong before = new AtomicLong();
        SiteConfiguration stored =
                nodes.node(name)
                        .changeSites(old -> {
                            before.set(old.revision());
                            return change.apply(old);
                        });
        assertEquals(before.get() + 1, stored.revision());
        return stored.revision();
    }

    private static boolean isCurrent(EmbeddedNode node) {
        return node.sites().refresh().revision() == node.sites().status().appliedRevision();
    }

    private SiteStatus status(String name) {
        SiteGroups groups = nodes.node(name).service(SiteGroups.class).orElseThrow();
        return groups.list().getFirst().status().orElseThrow();
    }

    private boolean isMirroring() {
        List<DisasterRecovery.LinkState> links =
                nodes.node(MIRROR)
                        .service(DisasterRecovery.class)
                        .map(DisasterRecovery::status)
                        .orElse(List.of());
        return links.size() == 1
                && links.getFirst().state().equals("mirroring")
                && links.getFirst().lag().bytes() == 0;
    }

    private boolean isAcceptedByA() throws Exception {
        Optional<String> master =
                CLUSTER.stream().filter(name -> status(name).isMaster()).findAny();
        return master.isPresent() && isAccepted(master.get());
    }

    private boolean isAccepted(String name) throws Exception {
        try (RawClient client = new RawClient(nodes.brokerAddress(name), 10_000)) {
            return client.send("T", "body").code() == ResponseCode.SUCCESS;
        }
    }
}
