package io.waystation.jmstests.servers;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.Awaiter;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.XAJMSContext;
import javax.transaction.xa.XAResource;

/**
 * Runs an application on the packaged adapter in real servers, from a deployment without a broker
 * through a kill of the master to a kill of the server.
 */
@Tag("full")
@Tag("servers")
class ServersTest {
    private static final int BATCH = 300;
    private static final long WAIT_MS = 60_000;

    private final Path directory =
            Path.of("target", "servers", UUID.randomUUID().toString()).toAbsolutePath();
    private final Awaiter awaiter = new Awaiter(System.out::println);
    private OrderDatabase database;
    private TestCluster cluster;
    private XAResource broker;
    private JMSContext client;
    private int sent;

    @Test
    void wildFlyProcessesEachOrderOnce() throws Exception {
        processesEachOrderOnce(new WildFly(directory));
    }

    @Test
    void openLibertyProcessesEachOrderOnce() throws Exception {
        processesEachOrderOnce(new OpenLiberty(directory));
    }

    private void processesEachOrderOnce(ApplicationServer server) throws Exception {
        database = new OrderDatabase(directory);
        ClusterPlan plan = new ClusterPlan(3, 1, "sync", Map.of("node.roles", "nameserver,broker"));
        try (OrderDatabase _ = database;
                server;
                TestCluster started =
                        new TestCluster(PROCESS, plan)
                                .start(nodes ->
                                        assertDoesNotThrow(() ->
                                                deployWithoutBroker(server, nodes.nameServers())));
                JMSContext context =
                        new WaystationConnectionFactory(started.url()).createContext();
                XAJMSContext recovery =
                        new WaystationConnectionFactory(started.url()).createXAContext()) {
            cluster = started;
            client = context;
            broker = recovery.getXAResource();
            server.awaitOutput("Delivering from ORDERS.IN in 4 sessions");
            server.awaitOutput("Delivering from PRICES in 1 sessions");
            publishPrice("foreign");
            publishPrice("home");
            expectRepliesToPrice();

            killMasterDuringOrders();
            killServerDuringCommits(server);
            // The durable subscription keeps this price until the server is back.
            publishPrice("home");
            server.start();

            awaiter.await(TestCluster.LIMIT, this::pendingWork);
            expectRepliesToPrice();
            assertNull(client.createConsumer(client.createQueue("ORDERS.IN")).receiveNoWait());
            assertNull(client.createConsumer(client.createQueue("DLQ")).receiveNoWait());
            List<Integer> all = IntStream.range(0, sent).boxed().toList();
            assertEquals(all, database.orders());
            assertEquals(all, confirmations());
        }
    }

    private void deployWithoutBroker(ApplicationServer server, String nameServers)
            throws Exception {
        server.configure(
                "waystation://" + nameServers.replace(';', ',') + "?connectTimeoutMs=3000",
                database.url());
        server.deploy("shop", "OrderBean", "PriceBean");
        server.start();
        server.awaitOutput("Cannot deliver from ORDERS.IN; retrying");
        server.awaitOutput("CWWKF0011I|WFLYSRV0025"); // The servers' codes for a complete start.
        server.deploy("bad", "MisconfiguredBean");
        server.awaitOutput(
                "Invalid property maxSession: expected an integer from 1 to 256 but found 'many'");
        Files.delete(server.deployments().resolve("bad.jar"));
    }

    private void publishPrice(String market) {
        client.createProducer()
                .setProperty("market", market)
                .setJMSReplyTo(client.createQueue("REPLIES"))
                .send(client.createTopic("PRICES"), market);
    }

    private void expectRepliesToPrice() {
        try (JMSConsumer replies = client.createConsumer(client.createQueue("REPLIES"))) {
            assertEquals("home outside false", replies.receiveBody(String.class, WAIT_MS));
            assertEquals("home first true", replies.receiveBody(String.class, WAIT_MS));
            assertEquals("home second true", replies.receiveBody(String.class, WAIT_MS));
            assertNull(replies.receiveNoWait());
        }
    }

    private void killMasterDuringOrders() {
        String master = cluster.writableMaster().node();
        sendOrders();
        awaitOrders(20);
        cluster.cluster().kill(master);
        assertTrue(database.orders().size() < sent, "The orders were done before the kill");
        awaitOrders(sent);
        cluster.cluster().restart(master, TestCluster.LIMIT);
    }

    private void killServerDuringCommits(ApplicationServer server) throws Exception {
        CommitTrap trap = new CommitTrap(server.debugPort);
        sendOrders();
        trap.awaitTwoTransactions();
        server.kill();
        // Both branches of the decided transaction, and at least one of the undecided one.
        assertTrue(inDoubtAtBroker() >= 3, "Too few branches are in doubt");
        assertTrue(database.inDoubt() >= 1, "The database has no branch in doubt");
    }

    private void sendOrders() {
        try (JMSContext sender = client.createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < BATCH; i++) {
                sender.createProducer()
                        .send(sender.createQueue("ORDERS.IN"), Integer.toString(sent++));
            }
            sender.commit();
        }
    }

    private void awaitOrders(int count) {
        awaiter.await(
                TestCluster.LIMIT,
                () -> database.orders().size() >= count ? "" : count + " stored orders");
    }

    private String pendingWork() {
        int missing = sent - new HashSet<>(database.orders()).size();
        int branches = inDoubtAtBroker() + database.inDoubt();
        return missing == 0 && branches == 0
                ? ""
                : missing + " orders and " + branches + " branches in doubt";
    }

    private int inDoubtAtBroker() {
        return assertDoesNotThrow(() -> broker.recover(XAResource.TMSTARTRSCAN)).length;
    }

    private List<Integer> confirmations() {
        List<Integer> orders = new ArrayList<>();
        try (JMSContext reader = client.createContext(JMSContext.DUPS_OK_ACKNOWLEDGE)) {
            JMSConsumer consumer = reader.createConsumer(reader.createQueue("ORDERS.CONFIRMED"));
            for (String text; (text = consumer.receiveBodyNoWait(String.class)) != null; ) {
                orders.add(Integer.valueOf(text));
            }
        }
        return orders.stream().sorted().toList();
    }
}
