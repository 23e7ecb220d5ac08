package io.waystation.system.drill;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outcome;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.system.release.ConsoleApi;
import io.waystation.system.server.CommandLine;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Pairs two running clusters on the command line, changes them, fails over, republishes the lost
 * messages, and unpairs.
 */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
@Tag("full")
@Tag("sites")
final class SitePairingTest {
    private static final String TOPIC = "orders";
    private static final String NODE = "n1";

    @Test
    void pairedSitesFailOverAndRepublishScheduledAndCommittedMessages(@TempDir Path directory)
            throws Exception {
        int port = FreePorts.allocate(2);
        try (TestCluster east = site(port);
                TestCluster west = site(port + 1)) {
            east.start();
            west.start();
            String token = administer(east, "dr pair --site east --mirror west");
            assertTrue(
                    administer(
                                    west,
                                    "dr join "
                                            + Files.writeString(directory.resolve("token"), token))
                            .contains("west"));
            assertTrue(east.run(NODE, "dr", "progress", "--wait").path("complete").asBoolean());
            west.run(NODE, "dr", "set", "lag.bytesMax=128MB", "--yes");
            assertEquals(
                    128L << 20,
                    east.query(NODE, "dr", "settings").at("/settings/dr.lag.bytesMax").asLong());
            assertEquals(
                    "", east.run(NODE, "dr", "rotate-key", "--yes").path("waitingFor").asText());
            east.run(NODE, "topic", "create", TOPIC);
            awaitLink(east, "mirroring");
            east.run(NODE, "dr", "switchover", "--to=west", "--yes");

            east.cluster().kill(NODE);
            sendDeferred(west);
            west.cluster().kill(NODE);
            east.cluster().restart(NODE, TestCluster.LIMIT);
            // Wait until site east has a master. Without --yes the failover command only prints a
            // preview. Once there is a master, the preview states the loss.
            east.await(
                    "a failover preview",
                    () ->
                            east.execute(NODE, "dr", "failover", "--to=east")
                                    .err()
                                    .contains("acknowledged message"));
            east.run(NODE, "dr", "failover", "--to=east", "--yes");
            west.cluster().restart(NODE, TestCluster.LIMIT);
            awaitLink(west, "mirroring");

            String tail = west.query(NODE, "quarantine", "list").at("/0/id").asText();
            // Repeat the command as a dry run until it succeeds, which happens once this site can
            // reach the group's master.
            JsonNode _ = west.query(NODE, "quarantine", "republish", tail, "--dry-run");
            String first = west.run(NODE, "quarantine", "republish", tail).toString();
            assertTrue(first.contains("not due yet"), first);
            try (RocketClient client = ClientVersion.V5_5_0.connect(east.cluster().nameServers())) {
                awaitBodies(client);
            }
            List<String> repeated =
                    west.run(NODE, "quarantine", "republish", tail).findValuesAsText("result");
            assertTrue(
                    repeated.contains("stored already") && !repeated.contains("stored"),
                    repeated::toString);

            CommandLine.Outcome preview = west.execute(NODE, "dr", "unpair");
            assertTrue(preview.out().contains("Group g1 continues at site east"), preview::out);
            assertTrue(preview.err().contains("Nothing was changed"), preview::err);
            assertEquals("", west.run(NODE, "dr", "unpair", "--yes").path("waitingFor").asText());
            east.await(
                    "the end of the pairing",
                    () ->
                            east.query(NODE, "dr", "settings")
                                    .path("state")
                                    .asText()
                                    .equals("UNPAIRED"));
            east.run(NODE, "topic", "create", "after-unpairing");
        }
    }

    /**
     * Waits until a site reports that east is the primary and that the link is in one of the given
     * states.
     */
    private static void awaitLink(TestCluster site, String... states) {
        Awaitility.await()
                .atMost(TestCluster.LIMIT)
                .until(
                        () -> site.query(NODE, "dr", "status").path(0),
                        link ->
                                link.path("primary").asText().equals("east")
                                        && List.of(states).contains(link.path("state").asText()));
    }

    private static void sendDeferred(TestCluster site) {
        try (RocketClient client = ClientVersion.V5_5_0.connect(site.cluster().nameServers())) {
            Producer producer = client.producer("P");
            Awaitility.await()
                    .atMost(TestCluster.LIMIT)
                    .ignoreExceptions()
                    .until(() -> producer.send(Outgoing.of(TOPIC, "due").delayed(1)).ok());
            producer.send(Outgoing.of(TOPIC, "in two hours").delayed(18));
            client.transactionProducer("T", _ -> Outcome.COMMIT)
                    .send(Outgoing.of(TOPIC, "committed"), Outcome.COMMIT);
            awaitBodies(client);
        }
    }

    private static TestCluster site(int port) {
        return TestCluster.beginningWithOne(
                PROCESS, Map.of("dr.port", "" + port, "broker.minInSync", "1"));
    }

    private static String administer(TestCluster site, String command) throws Exception {
        try (ConsoleApi api = new ConsoleApi(site.home(NODE))) {
            api.createUsers();
        }
        Properties state = new Properties();
        state.load(new StringReader(Files.readString(site.home(NODE).resolve("data/node.state"))));
        CommandLine.Outcome outcome =
                CommandLine.run(
                        Map.of("WAYSTATION_PASSWORD", ConsoleApi.SECRET),
                        "",
                        (command
                                        + " --user "
                                        + ConsoleApi.USER
                                        + " --console "
                                        + state.getProperty("role.console"))
                                .split(" "));
        assertEquals(0, outcome.code(), outcome::err);
        return outcome.out();
    }

    private static void awaitBodies(RocketClient client) {
        List<String> bodies = new CopyOnWriteArrayList<>();
        client.pushConsumer(PushOptions.of("C", TOPIC), message -> bodies.add(message.body()));
        Awaitility.await()
                .atMost(TestCluster.LIMIT)
                .until(
                        () -> bodies.stream().distinct().sorted().toList(),
                        List.of("committed", "due")::equals);
    }
}
