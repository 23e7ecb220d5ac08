package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.system.drill.AcknowledgedMessages;
import io.waystation.system.server.SeaweedServer;
import io.waystation.wire.Credentials;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the manual from two separate clusters to the restore of a destroyed one, in a browser and
 * without editing any file. The nodes start with default settings, TLS and access control are
 * enabled as the setup wizard proposes, and an application sends throughout.
 */
@Tag("full")
@Tag("console-cluster")
final class DisasterRecoveryConsoleTest {
    private static final String TOPIC = "orders";
    private static final List<String> GROUPS = List.of("broker-a", "g2");
    private static final List<String> EAST = List.of("e1", "e2");

    @Test
    @CarriesOut(
            view = "Restore",
            value = {"RESTORE_BACKUP", "SEE_BACKUPS"})
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void pairsGrowsFailsOverAndBackUnpairsAndRestores() throws Exception {
        Path _ = SeaweedServer.requireProgram();
        NamedHosts.runInOwnNetwork(DisasterRecoveryConsoleTest.class);
    }

    public static void main(String[] arguments) throws IOException {
        try (NamedHosts hosts = new NamedHosts(List.of("e1", "e2", "w1", "r1", "r2"));
                SeaweedServer s3 = SeaweedServer.start(hosts.home("bucket"), hosts.ownAddress());
                Browser browser =
                        Browser.open(hosts.consoleUrl("e1"), "en-US", "--no-proxy-server")) {
            new Scenario(hosts, browser, s3).run();
            AuditRecords.check(DisasterRecoveryConsoleTest.class, List.of(hosts.home("r1")));
        }
    }

    private static final class Scenario {
        private final NamedHosts hosts;
        private final Browser browser;
        private final SetupWizard wizard;
        private final SitesPage sites;
        private final BackupsPage backups;

        /** The CA certificates that the application trusts when it starts. */
        private final Path trust;

        /** Each node's settings file as the wizard has left it. */
        private final Map<String, String> settings = new HashMap<>();

        Scenario(NamedHosts hosts, Browser browser, SeaweedServer s3) {
            this.hosts = hosts;
            this.browser = browser;
            wizard = new SetupWizard(hosts, browser);
            sites = new SitesPage(browser);
            backups = new BackupsPage(browser, s3);
            trust = hosts.home("e1").resolveSibling("ca.pem");
        }

        void run() throws IOException {
            hosts.start(List.of("e1", "w1"));
            createCluster("w1", "chengdu");
            String westCa = downloadCa();
            Optional<Credentials> keys = Optional.of(createCluster("e1", "shanghai"));
            String eastCa = downloadCa();
            createTopic();
            Files.writeString(trust, eastCa);
            try (AcknowledgedMessages messages =
                    new AcknowledgedMessages(
                            nameServers("e1"),
                            TOPIC,
                            servers ->
                                    ClientOptions.of(servers)
                                            .tls(TlsOptions.trusting(trust))
                                            .credentials(() -> keys))) {
                messages.awaitMoreIn("broker-a");
                pair();
                Files.writeString(trust, eastCa + westCa);
                messages.reconnect(nameServers("e1", "w1"));
                messages.awaitMoreIn("broker-a");

                addNodeAndGroup();
                GROUPS.forEach(messages::awaitMoreIn);

                failOver();
                assertServesAll(messages, "w1");
                failBack();
                assertServesAll(messages, "e1");

                unpair();
                Files.writeString(trust, eastCa);
                messages.reconnect(nameServers("e1", "e2"));
                assertServesAll(messages, "e2");
                hosts.stop(List.of("w1"));

                Set<String> backedUp = messages.acknowledged();
                backups.schedule();
                browser.tallPicture("recovery-backups");
                hosts.kill(EAST);
                restore();
                // The application keeps its keys and its CA certificate.
                messages.reconnect(nameServers("r1"));
                GROUPS.forEach(messages::awaitMoreIn);
                backedUp.retainAll(messages.missing(nameServers("r1")));
                assertEquals(Set.of(), backedUp);
            }
            for (String node : settings.keySet()) {
                assertEquals(settings.get(node), readSettings(node), node);
            }
        }

        private Credentials createCluster(String node, String zone) throws IOException {
            Credentials keys = wizard.createCluster(node, zone);
            settings.put(node, readSettings(node));
            return keys;
        }

        private void join(String node, String zone, String member) throws IOException {
            wizard.join(node, zone, member);
            settings.put(node, readSettings(node));
        }

        private String readSettings(String node) throws IOException {
            return Files.readString(hosts.home(node).resolve("etc/waystation.properties"));
        }

        private String downloadCa() {
            browser.go("/tls");
            return browser.download("#download-ca");
        }

        private void createTopic() {
            browser.go("/topics");
            browser.click("#create-topic");
            browser.type("#topic-name", TOPIC);
            browser.type("#topic-queues", "2");
            browser.click("#submit");
            browser.seeText("#topics", TOPIC);
        }

        private void pair() {
            String token = sites.pair("east", "west", "Synchronous");
            browser.moveTo(hosts.consoleUrl("w1"));
            sites.enterToken(token);
            browser.seeText("#preview", "The accounts and client users of site east");
            browser.picture("recovery-join");
            browser.click("#submit");
            // The primary's accounts replace the one that is signed in at the mirror.
            browser.seePath("/login");
            signIn("w1");
            sites.awaitLossless("east → west", 1);
            browser.tallPicture("recovery-paired");
            browser.go("/topics");
            browser.seeText("#topics", TOPIC);
        }

        private void addNodeAndGroup() throws IOException {
            hosts.start(List.of("e2"));
            browser.moveTo(hosts.consoleUrl("e1"));
            join("e2", "suzhou", "e1");
            browser.go("/sites");
            browser.seeText("#sites-picture", "Zone suzhou");
            new TopologyPage(browser).createGroup("g2", "sync");

            browser.moveTo(hosts.consoleUrl("w1"));
            browser.go("/sites");
            browser.seeText("#sites-picture", "Zone suzhou");
            sites.awaitLossless("east → west", GROUPS.size());
            browser.tallPicture("recovery-grown");
            browser.go("/");
            browser.seeText("#group-count", "2/2");
            browser.picture("recovery-mirror");
        }

        private void failOver() {
            hosts.kill(EAST);
            browser.seeText("#group-count", "0/2");
            browser.picture("recovery-outage");
            browser.go("/sites");
            sites.awaitInAllGroups("Disconnected", GROUPS.size());
            browser.click("#failover");
            browser.picture("recovery-failover");
            sites.confirm("Failover complete");
            sites.awaitInAllGroups("west → east", GROUPS.size());
            browser.tallPicture("recovery-failed-over");
        }

        private void failBack() throws IOException {
            hosts.start(EAST);
            signIn("e1");
            sites.awaitLossless("west → east", GROUPS.size());
            browser.tallPicture("recovery-returned");
            sites.press("#switchover");
            sites.confirm("Switchover complete");
            sites.awaitLossless("east → west", GROUPS.size());
        }

        private void unpair() {
            sites.press("#unpair");
            browser.seeText("#preview", "Group g2 continues at site east");
            browser.picture("recovery-unpair");
            sites.submit("Site west keeps its copy of group g2", "The change is complete");
            browser.seeText("#sites-summary", "This is a single site");
            browser.moveTo(hosts.consoleUrl("w1"));
            browser.go("/sites");
            browser.seeText("#sites-summary", "This is a single site");
            browser.moveTo(hosts.consoleUrl("e1"));
        }

        private void restore() throws IOException {
            hosts.start(List.of("r1", "r2"));
            createCluster("r1", "beijing");
            join("r2", "tianjin", "r1");
            hosts.await("r2", "node list", nodes -> nodes.size() == 2);
            backups.previewRestore();
            browser.seeText("#preview", "g2");
            backups.confirmRestore();
            hosts.await(
                    "r1",
                    "broker-group list",
                    groups ->
                            groups.findValuesAsText("name").equals(GROUPS)
                                    && groups.valueStream()
                                            .allMatch(group ->
                                                    group.path("inSync").size()
                                                            == group.path("members").size()));
        }

        private void signIn(String node) {
            browser.moveTo(hosts.consoleUrl(node));
            ConsoleNode.signIn(browser);
            browser.go("/sites");
        }

        /** Asserts that all groups accept messages, and have all that were ever acknowledged. */
        private static void assertServesAll(AcknowledgedMessages messages, String node) {
            GROUPS.forEach(messages::awaitMoreIn);
            assertEquals(Set.of(), messages.missing(nameServers(node)));
        }

        private static String nameServers(String... nodes) {
            return Stream.of(nodes).map(NamedHosts::nameServer).collect(Collectors.joining(";"));
        }
    }
}
