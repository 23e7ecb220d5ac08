package io.waystation.jmstests.backpressure;

import static io.waystation.system.server.NodeKind.PROCESS;
import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jmstests.protocols.StompClient;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.SlowFsyncs;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.Connection;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests that waiting sends outlive their connection, and keep nothing else of it alive. */
class DepartureTest extends BackPressureFixture {
    /** More than a closing client may add to a full queue. */
    private static final int BEYOND_THE_EXCESS = 10_200;

    @Test
    void aClientThatHasGoneFreesItsMessagesAndItsIdAlthoughItsSendsWait() throws Exception {
        store(other, List.of("input"));
        fill(queue, 0);
        Connection worker = connect("openwire", "clientID=" + name);
        Session session = worker.createSession(Session.CLIENT_ACKNOWLEDGE);
        assertNotNull(session.createConsumer(session.createQueue(other)).receive(WAIT.toMillis()));
        Sender sender = Sender.on(worker, Style.OPENWIRE_NON_PERSISTENT, queue);
        sender.send(numbers(BEYOND_THE_EXCESS), 0);
        sender.send(numbers(3), 2 * MB);

        sender.hangUp();

        expectIn(other, "input");
        await().ignoreException(InvalidClientIDException.class)
                .until(() -> connect("openwire", "clientID=" + name) != null);
        nodes.limit(queue, 0, 0);
        awaitDepth(queue, 1 + BEYOND_THE_EXCESS + 3);
    }

    /** The large bodies wait at the master, which discards a connection's own at a takeover. */
    @ParameterizedTest
    @ValueSource(ints = {100, 1_500_000})
    void aReconnectKeepsTheSendsThatTheNodeHasRead(int bytes) throws Exception {
        fill(queue, 0);
        TcpRelay relay = closeLater(new TcpRelay(nodes.port("openwire")));
        String url = "failover:(tcp://127.0.0.1:" + relay.port() + ")?initialReconnectDelay=1";
        Connection connection = closeLater(new ActiveMQConnectionFactory(url).createConnection());
        Sender.on(connection, Style.OPENWIRE_NON_PERSISTENT, queue).send(numbers(10), bytes);
        // The response shows that the node has read the sends before it.
        Sender.on(connection, Style.OPENWIRE, other).sendText("read");

        relay.reset();

        Receiver receiver = receiver("stomp", queue);
        Set<String> missing = new HashSet<>(numbers(10));
        while (!missing.isEmpty()) {
            String label = receiver.poll(WAIT);
            assertNotNull(label, "Lost: " + missing);
            missing.remove(label);
        }
    }

    @Test
    void aStopStoresTheSendsThatWaitForRoomOrForARateLimit() throws Exception {
        try (Nodes own = new Nodes(new QueuePlugins(TestCluster.standalone(WARM, Map.of())))) {
            checkStop(own);
        }
    }

    /** With one commit for each send of a refused batch, this stop would take about a minute. */
    @Test
    @Tag("full")
    @Tag("jms")
    void aStopStoresThemOnASlowDiskToo() throws Exception {
        SlowFsyncs.requireTools();
        try (Nodes own = new Nodes(new QueuePlugins(TestCluster.standalone(PROCESS, Map.of())));
                var _ =
                        new SlowFsyncs(
                                own.plugins.cluster(), List.of("n1"), Duration.ofMillis(20))) {
            checkStop(own);
        }
    }

    private void checkStop(Nodes own) throws Exception {
        own.limit(queue, 1, 0);
        own.api.put(
                "/quotas",
                Map.of("kind", "SEND", "name", "*", "topic", other, "messagesPerSecond", 1));
        Connection connection = closeLater(own.connect("openwire"));
        Sender.on(connection, Style.OPENWIRE_NON_PERSISTENT, queue)
                .send(numbers(BEYOND_THE_EXCESS), 0);
        Sender.on(connection, Style.OPENWIRE_NON_PERSISTENT, other).send(numbers(1_000), KB);
        // Another session passes the two that wait.
        promptly(() -> Sender.on(connection, Style.OPENWIRE, name).sendText("read"));

        TestCluster cluster = own.plugins.cluster();
        cluster.cluster().stop("n1");
        cluster.cluster().restart("n1", TestCluster.LIMIT);

        assertEquals(BEYOND_THE_EXCESS, depth(cluster, queue));
        assertEquals(1_000, depth(cluster, other));
    }

    @Test
    void aTransactionThatWasCommittedBeforeAHangUpIsStored() throws Exception {
        StompClient script = stomp();
        script.write("BEGIN", "", "transaction:t");
        for (int i = 0; i < 20; i++) {
            script.write(
                    "SEND", "x".repeat(200 * KB), "destination:/queue/" + queue, "transaction:t");
        }
        script.write("COMMIT", "", "transaction:t");
        script.socket.shutdownOutput();

        awaitDepth(queue, 20);
    }

    /** The client's kernel discards what it has not transmitted at the node's next heartbeat. */
    @Test
    @Tag("full")
    @Tag("jms")
    void aCloseThatTimesOutWhileItsConnectionIsPausedLosesNothing() throws Exception {
        fill(queue, 0);
        store(other, List.of("input"));
        Connection connection = connect("openwire");
        Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        assertNotNull(session.createConsumer(session.createQueue(other)).receive(WAIT.toMillis()));
        Flood flood = new Flood(Sender.on(connection, Style.OPENWIRE_NON_PERSISTENT, queue));
        flood.awaitPause();

        int sent = flood.end();
        connection.close();

        // The node frees the input once it knows that the client has gone.
        expectIn(other, "input");
        nodes.limit(queue, 0, 0);
        awaitDepth(queue, 1 + sent);
    }

    @Test
    @Tag("full")
    @Tag("jms")
    void waitingSendsOutliveTheirMaster() throws Exception {
        try (Nodes three =
                new Nodes(new QueuePlugins(new TestCluster(PROCESS, 1, "sync", Map.of())))) {
            TestCluster cluster = three.plugins.cluster();
            cluster.cluster().awaitInSync(TestCluster.LIMIT);
            three.limit(queue, 1, 0);
            String master = cluster.writableMaster().node();
            String url =
                    "tcp://127.0.0.1:"
                            + three.plugins.port("openwire", master.equals("n2") ? "n3" : "n2");
            Connection connection =
                    closeLater(new ActiveMQConnectionFactory(url).createConnection());
            connection.start();
            Sender sender = Sender.on(connection, Style.OPENWIRE_NON_PERSISTENT, queue);
            for (String label : numbers(40)) {
                sender.send(label, label.endsWith("0") ? 3 * MB : KB);
            }
            Sender.on(connection, Style.OPENWIRE, other).sendText("read");

            cluster.cluster().kill(master);

            Session session = connection.createSession();
            MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
            for (String label : numbers(40)) {
                assertEquals(
                        label, consumer.receive(WAIT.toMillis()).getBody(String.class).strip());
            }
        }
    }

    private static int depth(TestCluster cluster, String queue) {
        return cluster.query("n1", "jms", "show", queue).findValue("depth").asInt();
    }

    /** Together, they leave more than the node's heap. */
    @Test
    @Tag("full")
    @Tag("jms")
    void jobsThatHangUpOneAfterAnotherDoNotExhaustTheHeap() throws Exception {
        fill(queue, 0);
        for (int job = 0; job < 300; job++) {
            try (Sender sender = sender(Style.STOMP_WITHOUT_RECEIPT, queue)) {
                promptly(() -> sender.send(numbers(200), 10 * KB));
                sender.hangUp();
            }
        }

        nodes.limit(queue, 0, 0);
        awaitDepth(queue, 1 + 300 * 200);
    }
}
