package io.waystation.system.drill;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.Locations;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Tests that a former master stays until RocketMQ's clients have left it, and no longer. */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "commands of the node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
@Tag("cluster")
final class StopSequenceTest {
    private static final String TOPIC = "orders";
    private static final String WAIT = "until clients have refreshed their routes";

    @AutoClose
    private final TestCluster nodes =
            new TestCluster(PROCESS, 1, "sync", Map.of("node.roles", "nameserver,broker"));

    private String master = "";
    private String other = "";

    @BeforeEach
    void start() throws Exception {
        nodes.start();
        nodes.awaitStable("n1");
        nodes.awaitRoutes(1);
        nodes.run("n1", "topic", "create", TOPIC);
        // Only the master's own name server has the route when the command returns.
        for (String nameServer : nodes.cluster().nameServers().split(";", -1)) {
            try (Waystation client = Waystation.connect(ClientOptions.of(nameServer))) {
                nodes.await("the topic's route", () -> client.admin().topics().contains(TOPIC));
            }
        }
        master = nodes.master();
        other = master.equals("n1") ? "n2" : "n1";
    }

    @Test
    void aStoppedMasterShowsItsWaitAndFailsNoSend() throws Exception {
        try (PollingProducer producer = producer()) {
            FutureTask<Outcome> stop = new FutureTask<>(() -> onMaster("stop"));
            Thread.startVirtualThread(stop);
            nodes.await("the countdown", () -> stop.isDone() || isWaitListed());
            String status = onMaster("status").out();
            Outcome health = onMaster("health");

            assertEquals(0, stop.get().code());
            producer.assertNoSendFails();
            assertTrue(status.contains(WAIT), status);
            assertTrue(health.err().contains("The node is stopping"), health::toString);
            assertTrue(stop.get().err().contains(WAIT), stop.get()::toString);
        }
    }

    @Test
    void waystationsOwnClientsCauseNoWait() throws Exception {
        try (PlannedLoad load = new PlannedLoad(nodes.cluster().nameServers(), "own")) {
            load.awaitMore();
            Outcome stop = onMaster("stop");
            assertEquals(0, stop.code(), stop::toString);
            assertFalse(stop.err().contains(WAIT), stop::toString);
        }
    }

    @Test
    void aTimeoutShortensTheWait() throws Exception {
        try (PollingProducer _ = producer()) {
            Outcome stop = onMaster("stop", "--timeout=26");
            assertEquals(0, stop.code(), stop::toString);
            assertTrue(stop.err().contains(WAIT), stop::toString);
        }
    }

    @Test
    void nowEndsTheWaitOfAnEarlierStop() throws Exception {
        try (PollingProducer _ = producer()) {
            Instant fullWait = Instant.now().plusSeconds(30);
            Thread sigterm = Thread.startVirtualThread(() -> nodes.cluster().stop(master));
            nodes.await("the countdown", this::isWaitListed);
            assertEquals(0, onMaster("stop", "--now").code());
            sigterm.join();
            assertTrue(Instant.now().isBefore(fullWait));
        }
    }

    @Test
    void replacingTheStoreFailsNoSend() throws Exception {
        try (PollingProducer producer = producer();
                Stream<Path> jars = Files.walk(Locations.installation().resolve("bundles"))) {
            Path store =
                    jars.filter(jar -> jar.toString().contains("waystation-store-lmdb"))
                            .findAny()
                            .orElseThrow();
            Path home = nodes.home(master);
            Files.copy(store, home.resolve("plugins/store.jar"));
            nodes.await(
                    "the replacement",
                    () ->
                            Files.readString(home.resolve("log/waystation.log"))
                                    .contains("is used, from"));
            producer.assertNoSendFails();
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void decommissioningTheMasterFailsNoSend() throws Exception {
        try (PollingProducer producer = producer()) {
            nodes.run(other, "node", "decommission", master);
            Path replica = nodes.home(master).resolve("data/groups/" + TestCluster.GROUP);
            nodes.await("the replica's removal", () -> Files.notExists(replica));
            producer.assertNoSendFails();
        }
    }

    private PollingProducer producer() {
        return new PollingProducer(nodes.cluster().nameServers(), TOPIC);
    }

    private boolean isWaitListed() {
        return nodes.query(other, "node", "list").findValues("stopsInSeconds").stream()
                .anyMatch(seconds -> seconds.asLong() > 0);
    }

    private Outcome onMaster(String... command) throws Exception {
        return CommandLine.run(
                "",
                Stream.concat(Stream.of(command), Stream.of("--home=" + nodes.home(master)))
                        .toArray(String[]::new));
    }
}
