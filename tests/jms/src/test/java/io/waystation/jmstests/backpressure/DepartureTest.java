package io.waystation.jmstests.backpressure;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.Connection;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
