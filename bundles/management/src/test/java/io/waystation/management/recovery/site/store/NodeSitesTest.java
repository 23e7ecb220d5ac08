package io.waystation.management.recovery.site.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

final class NodeSitesTest {
    private static final String NODES = "a@h1:1,b@h2:1";
    private static final String[] PAIRED = {"dr.site=a", "dr.primary=a", "dr.nodes=" + NODES};
    private static TlsIdentity key;
    private static TlsIdentity otherKey;

    private SiteNodes site;

    @BeforeAll
    static void createKeys(@TempDir Path directory) {
        key = new CertificateIssuer(directory).selfSigned("first", List.of(), 1);
        otherKey = new CertificateIssuer(directory).selfSigned("second", List.of(), 1);
    }

    @BeforeEach
    void create(@TempDir Path directory) {
        site = new SiteNodes(directory, key);
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void theFilesOfTheFirstLinkedNodeBecomeTheFirstRevision() throws IOException {
        NodeSites withoutLink = site.start("n0", "dr.startupWaitMs=5");
        NodeSites first = site.start("n1", PAIRED);
        NodeSites second = site.start("n2", with("dr.nodes=a@h1:1,b@nat:1", "dr.witness=w:1"));

        assertEquals(0, withoutLink.refresh().revision());
        assertEquals(1, first.refresh().revision());
        assertEquals(first.current(), withoutLink.refresh());
        set(first, "mode", "sync");
        assertEquals(NODES, second.refresh().text("dr.nodes"));
        assertEquals("a@h1:1,b@nat:1", second.current().text("dr.nodes"));
        assertEquals(Optional.of("w:1"), second.current().witness());
        assertEquals("sync", second.current().text("dr.mode"));

        set(first, "nodes", NODES + ",b@h3:1");
        assertEquals(second.refresh().sites(), second.current().sites());
    }

    @Test
    void onlyAChangedValueInAFileOverridesTheSite() throws IOException {
        NodeSites other = site.start("n2");
        set(site.start("n1", with("dr.lag.action=refuse")), "lag.action", "throttle");
        set(other, "witness", "w:1");

        site.hasLeader = false;
        assertEquals(
                "throttle", site.start("n1", with("dr.lag.action=refuse")).current().lagAction());
        String[] changed = with("dr.lag.action=refuse", "dr.mode=sync");
        assertEquals("sync", site.start("n1", changed).current().text("dr.mode"));
        site.hasLeader = true;
        var _ = site.start("n1", changed).refresh();
        assertEquals("sync", other.refresh().text("dr.mode"));
        assertEquals("throttle", other.current().lagAction());
        assertEquals(Optional.of("w:1"), other.current().witness());

        set(other, "mode", "async");
        assertEquals("async", site.start("n1", changed).refresh().text("dr.mode"));
    }

    @Test
    void aLostOrOutdatedEtcChangesNothing() throws IOException {
        var unused = site.start("n1", PAIRED).refresh();
        Path inEtc = site.copies("n1").getLast();
        byte[] outdated = Files.readAllBytes(inEtc);
        unused = site.start("n1", with("dr.mode=sync")).refresh();

        Files.write(inEtc, outdated);
        assertEquals("sync", site.start("n1", PAIRED).refresh().text("dr.mode"));

        Files.delete(inEtc);
        assertTrue(site.start("n1").refresh().isPaired());
    }

    @Test
    void aReplacedKeyStoreOverridesTheSiteButAMissingOrUnchangedOneDoesNot() throws IOException {
        site.isStandalone = true;
        NodeSites node = site.start("n1", PAIRED);
        SiteKeys rotated = SiteKeys.of(otherKey);
        var _ = node.replace(node.refresh().withKeys(rotated));
        site.keyStore = null;
        assertEquals(rotated, site.start("n1", PAIRED).current().keys());
        site.keyStore = key.pem();
        assertEquals(rotated, site.start("n1", PAIRED).current().keys());

        SiteKeys both = SiteKeys.of(key, rotated.trusted());
        site.keyStore = key.pem() + rotated.trustedPem();
        assertEquals(both, site.start("n1", PAIRED).current().keys());
    }

    @Test
    void aStoredKeyRaisesAnAlarmBeforeItExpires(@TempDir Path directory) throws IOException {
        site.nowMs = System.currentTimeMillis();
        site.isStandalone = true;
        NodeSites node = site.start("n1", PAIRED);
        assertEquals(List.of(), node.alarms(), "the key store has its own alarm");

        var unused = node.replace(node.refresh().withKeys(SiteKeys.of(otherKey)));
        assertEquals("DR_KEY_EXPIRY", node.alarms().getFirst().kind());

        TlsIdentity next = new CertificateIssuer(directory).selfSigned("next", List.of(), 40);
        unused = node.replace(node.refresh().withKeys(SiteKeys.of(next)));
        assertEquals(List.of(), node.alarms());
    }

    @Test
    void aFileThatContradictsTheSiteRaisesAnAlarmAndDropsNoWitness() throws IOException {
        set(site.start("n1", PAIRED), "witness", "w:1");

        NodeSites node = site.start("n1", "dr.site=a");

        assertEquals(Optional.of("w:1"), node.current().witness());
        assertTrue(node.refresh().isPaired());
        assertTrue(node.alarms().getFirst().message().contains("requires dr.nodes"));
    }

    @Test
    void aNodeWithoutACopyWaitsForTheControllerAndIgnoresItsOutdatedFile() throws IOException {
        set(site.start("n1", PAIRED), "witness", "w:1");

        NodeSites added = site.start("n2", with("dr.lag.action=refuse"));
        assertFalse(added.current().isKnown());

        assertEquals(Optional.of("w:1"), added.refresh().witness());
        assertEquals("alarm", added.current().lagAction());
        assertEquals(added.current(), site.start("n2", with("dr.lag.action=refuse")).current());
    }

    @Test
    void onlyTheInitialVotersOfANewClusterWithoutASiteNeedNotWait() throws IOException {
        site.isJoining = true;

        NodeSites first = site.start("n1");
        assertTrue(first.current().isKnown());
        assertRefused("has not joined", () -> first.replace(first.current()));
        assertFalse(site.start("n2", "node.id=n2", "controller.voters=n1").current().isKnown());
        assertFalse(site.start("n3", PAIRED).current().isKnown());
    }

    @Test
    void eitherCopyIsEnoughAndWithoutBothNoClientIsServed() throws IOException {
        site.isStandalone = true;
        set(site.start("n1", PAIRED), "witness", "w:1");
        for (Path file : site.copies("n1")) {
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            Files.writeString(file, Files.readString(file).replace("w%3A1", "x%3A1"));
            assertEquals(Optional.of("w:1"), site.start("n1", PAIRED).current().witness());
            Files.delete(file);
            assertEquals(Optional.of("w:1"), site.start("n1", PAIRED).current().witness());
        }

        for (Path file : site.copies("n1")) {
            Files.writeString(file, "");
        }
        NodeSites node = site.start("n1", PAIRED);
        assertFalse(node.refresh().isKnown());
        assertTrue(node.alarms().getFirst().message().contains("is damaged"));
    }

    @Test
    void theLatestChangeSurvivesAControllerThatGoesBack() throws IOException {
        NodeSites first = site.start("n1", PAIRED);
        NodeSites second = site.start("n2");
        var unused = first.refresh();
        unused = second.refresh();
        KeyValues old = site.store;
        set(first, "witness", "w:1");
        set(first, "mode", "sync");

        site.store = old;
        assertEquals(Optional.of("w:1"), first.refresh().witness());
        assertEquals(first.current(), site.start("n3").refresh());

        site.store = old;
        site.nowMs = 2_000;
        set(second, "witness", "later:1");
        assertEquals(Optional.of("later:1"), first.refresh().witness());
    }

    @Test
    void aStandaloneNodeThatGrowsLetsItsAccountsBeImportedFirst() throws IOException {
        site.isStandalone = true;
        set(site.start("n1", PAIRED), "witness", "w:1");
        site.isStandalone = false;
        site.store = KeyValues.EMPTY;
        site.cluster = "restored";
        NodeSites grown = site.start("n1", PAIRED);
        NodeSites added = site.start("n2", PAIRED);
        assertEquals(Optional.of("w:1"), grown.refresh().witness());
        assertEquals(0, added.refresh().revision());
        assertEquals(0, site.store.revision());

        assertTrue(site.change(0, Map.of("account.admin", "x")));
        assertEquals(1, added.refresh().revision());
        assertEquals(Optional.of("w:1"), grown.refresh().witness());
        assertEquals(Optional.of("w:1"), added.refresh().witness());
    }

    @Test
    void aRevisionIsAppliedOnlyOnceAllListenersHaveSucceeded() throws IOException {
        NodeSites node = site.start("n1", PAIRED);
        var _ = node.refresh();
        AtomicBoolean isFailing = new AtomicBoolean();
        try (var _ = node.subscribe("the link", _ -> assertNotFailing(isFailing))) {
            isFailing.set(true);
            set(node, "mode.g1", "sync");
            assertEquals(1, node.status().appliedRevision());
            assertEquals("DR_CONFIGURATION", node.alarms().getFirst().kind());

            isFailing.set(false);
            assertEquals(2, node.refresh().revision());
            assertEquals(2, node.status().appliedRevision());
            assertEquals(List.of(), node.alarms());
        }
    }

    @Test
    void badChangesAreRefusedAndChangeNothing() throws IOException {
        NodeSites node = site.start("n1", PAIRED);
        SiteConfiguration stale = node.refresh();
        set(node, "lag.bytesMax", "1GB");
        SiteConfiguration before = node.refresh();

        assertRefused("changed meanwhile", () -> node.replace(stale.with("mode", "sync")));
        assertRefused("cannot change", () -> set(node, "site", "b"));
        assertRefused("must be one of async, sync", () -> set(node, "mode.g1", "fast"));
        assertRefused("not a setting of the sites", () -> set(node, "port", "1"));
        assertRefused("exactly two sites", () -> set(node, "nodes", "a@h1:1"));
        assertRefused("no key", () -> node.replace(before.withKeys(SiteKeys.NONE)));
        assertRefused("role broker", () -> node.replace(witness(before)));
        assertRefused(
                "exceeds",
                () -> node.replace(before.withProgress(Map.of("x", "x".repeat(64_000)))));
        site.hasLeader = false;
        assertRefused("No voter leads", () -> node.replace(before.with("mode", "sync")));
        assertEquals(before, node.current());
    }

    @Test
    void aStandaloneBrokerBecomesTheWitnessUnlessItHasASiteName() throws IOException {
        site.isStandalone = true;
        NodeSites node = site.start("n1");
        assertTrue(node.replace(witness(node.refresh())).isWitness());

        NodeSites named = site.start("n2", "dr.site=a");
        assertRefused("never been paired", () -> named.replace(witness(named.refresh())));
    }

    @Test
    void aWitnessInAClusterKeepsItsConfigurationToItself() throws IOException {
        NodeSites other = site.start("n1");
        set(other, "mode", "sync");
        NodeSites node = site.start("n2", "node.roles=nameserver");
        site.nowMs = 2_000;
        var unused = node.replace(witness(node.refresh()));

        NodeSites restarted = site.start("n2", "node.roles=nameserver");
        assertTrue(restarted.refresh().isWitness());
        assertFalse(other.refresh().isWitness());

        unused = restarted.replace(restarted.refresh().unpaired());
        assertEquals("sync", restarted.refresh().text("dr.mode"));
    }

    @Test
    void theFirstFormatStaysReadable() throws IOException {
        site.isStandalone = true;
        Files.copy(
                NodeSitesTest.class.getResourceAsStream("site-configuration-1"),
                site.copies("n1").getFirst());

        SiteConfiguration read = site.start("n1").current();

        assertEquals(
                new SiteConfiguration(
                        7,
                        Map.of(
                                "dr.site", "a",
                                "dr.primary", "a",
                                "dr.nodes", NODES,
                                "dr.groupModes", "g1@sync"),
                        new SiteKeys("key\n", "certificate\n"),
                        "pair",
                        Map.of("step", "{\"a\": 1}")),
                read);
        assertRefused("newer release", () -> SiteRevision.decode("format=2"));
    }

    private static SiteConfiguration witness(SiteConfiguration old) {
        return old.unpaired().with("site", "witness").withKeys(SiteKeys.of(key));
    }

    private static void assertNotFailing(AtomicBoolean isFailing) {
        if (isFailing.get()) {
            throw new IllegalStateException("The port is in use");
        }
    }

    private static String[] with(String... more) {
        return Stream.concat(Stream.of(PAIRED), Stream.of(more)).toArray(String[]::new);
    }

    private static void set(NodeSites node, String setting, String value) {
        var _ = node.replace(node.refresh().with(setting, value));
    }

    private static void assertRefused(String reason, Executable change) {
        String message = assertThrows(WaystationException.class, change).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
