package io.waystation.jmstests.openwire;

import static io.waystation.jmstests.openwire.ClassicMonitoringTest.ask;
import static io.waystation.jmstests.openwire.ClassicMonitoringTest.sizes;
import static io.waystation.jmstests.openwire.ClassicSchedulerTest.browse;
import static io.waystation.jmstests.openwire.ClassicSchedulerTest.request;
import static io.waystation.jmstests.openwire.ClassicSchedulerTest.schedule;
import static io.waystation.jmstests.openwire.ClassicSchedulerTest.texts;
import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.apiclient.ApiClient;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryTopic;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.advisory.DestinationSource;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTempQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tests client users and their permissions. */
class OpenWireAccessTest {
    private static final String SECRET = "a secret: with a colon";

    @Test
    void aUserGetsOnlyItsPermissionsAndLosesItsConnectionWhenItIsDeleted() throws Exception {
        try (QueuePlugins plugins = new QueuePlugins(TestCluster.standalone(WARM, Map.of()))) {
            ActiveMQConnectionFactory factory =
                    new ActiveMQConnectionFactory("tcp://127.0.0.1:" + plugins.port("openwire"));
            try (ApiClient api = plugins.cluster().administrator()) {
                api.post(
                        "/client-users",
                        Map.of(
                                "accessKey",
                                "shop-user",
                                "secretKey",
                                SECRET,
                                "topics",
                                Map.of("ORDERS", "PUB|SUB", "PRICES", "SUB")));
                api.post(
                        "/client-users",
                        Map.of(
                                "accessKey",
                                "other-user",
                                "secretKey",
                                SECRET,
                                "topics",
                                Map.of("ORDERS", "SUB")));
                api.post("/access-control", Map.of("on", true));
                for (String password : List.of("", "wrong")) {
                    try (Connection refused = factory.createConnection("shop-user", password)) {
                        assertThrows(JMSSecurityException.class, refused::start);
                    }
                }
                try (Connection anonymous = factory.createConnection()) {
                    assertThrows(JMSSecurityException.class, anonymous::start);
                }
                Connection connection = factory.createConnection("shop-user", SECRET);

                connection.start();
                Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                Queue orders = session.createQueue("ORDERS");
                Queue prices = session.createQueue("PRICES");
                assertThrows(JMSSecurityException.class, () -> session.createProducer(prices));
                assertThrows(
                        JMSSecurityException.class,
                        () ->
                                session.createProducer(null)
                                        .send(
                                                session.createQueue("ORDERS,PRICES"),
                                                session.createMessage()));
                assertThrows(
                        JMSSecurityException.class,
                        () -> session.createConsumer(session.createQueue("OTHER")));
                Message order = session.createTextMessage("order");
                order.setJMSReplyTo(session.createTemporaryQueue());
                session.createProducer(orders).send(order);
                replyOnOtherConnections(factory, orders);
                OpenWireFixture.expect(
                        session.createConsumer(order.getJMSReplyTo()), "pooled", "new");
                destroyAndUndelete(factory, api, session, orders);
                monitorWithinRights(factory, api);
                scheduleWithinRights(factory, api);
                api.delete("/client-users/shop-user");
                plugins.cluster()
                        .await(
                                "the end of the connection",
                                ((ActiveMQConnection) connection)::isTransportFailed);
                connection.close();
            }
        }
    }

    private static void destroyAndUndelete(
            ActiveMQConnectionFactory factory, ApiClient api, Session shop, Queue orders)
            throws Exception {
        api.post(
                "/client-users",
                Map.of("accessKey", "boss-user", "secretKey", SECRET, "administrator", true));
        shop.createProducer(orders).send(shop.createTextMessage("kept"));
        try (Connection denied = factory.createConnection("shop-user", SECRET);
                Connection boss = factory.createConnection("boss-user", SECRET)) {
            ActiveMQQueue doomed = (ActiveMQQueue) orders;
            assertThrows(
                    JMSSecurityException.class,
                    () -> ((ActiveMQConnection) denied).destroyDestination(doomed));
            ((ActiveMQConnection) boss).destroyDestination(doomed);
        }
        assertFalse(shop.createBrowser(orders).getEnumeration().hasMoreElements());
        Awaitility.await()
                .untilAsserted(() -> {
                    String audit = api.get("/audit?words=JMS_DELETE_DESTINATION").toString();
                    assertTrue(
                            audit.contains("boss-user")
                                    && audit.contains("shop-user")
                                    && audit.contains("queue ORDERS"),
                            audit);
                });

        api.post("/deleted/JMS_QUEUE/undelete", Map.of("name", "ORDERS"));

        OpenWireFixture.expect(shop.createConsumer(orders), "kept");
    }

    private static void scheduleWithinRights(ActiveMQConnectionFactory factory, ApiClient api)
            throws Exception {
        Map<String, String> rights =
                Map.of("TIMER.OWN", "PUB|SUB", "TIMER.IN", "SUB", "TIMER.OUT", "PUB");
        api.post(
                "/client-users",
                Map.of("accessKey", "timer-user", "secretKey", SECRET, "queues", rights));
        try (Connection connection = factory.createConnection("timer-user", SECRET);
                Connection boss = factory.createConnection("boss-user", SECRET)) {
            connection.start();
            boss.start();
            Session session = connection.createSession();
            Session other = boss.createSession();
            for (String name : List.of("TIMER.IN", "TIMER.OUT", "TIMER.OWN")) {
                schedule(other, other.createQueue(name), name, 3_600_000);
            }
            assertEquals(List.of("TIMER.OWN"), texts(browse(session, Map.of())));
            String foreign = browse(other, Map.of()).getFirst().getStringProperty("scheduledJobId");
            request(session, "REMOVE", Map.of("scheduledJobId", foreign));
            request(session, "REMOVEALL", Map.of());
            assertEquals(List.of("TIMER.IN", "TIMER.OUT"), texts(browse(other, Map.of())));
        }
    }

    /** The user may only read ORDERS, and only write to OUT.MINE. */
    private static void monitorWithinRights(ActiveMQConnectionFactory factory, ApiClient api)
            throws Exception {
        Map<String, String> rights = Map.of("ORDERS", "SUB", "OUT.>", "PUB", "OUT.SECRET", "DENY");
        api.post(
                "/client-users",
                Map.of("accessKey", "watch-user", "secretKey", SECRET, "queues", rights));
        List.of("queues/OUT.MINE", "queues/OUT.SECRET", "queues/OTHER", "topics/OUT.MINE")
                .forEach(path -> api.put("/jms/" + path, Map.of()));
        try (Connection connection = factory.createConnection("watch-user", SECRET);
                Connection boss = factory.createConnection("boss-user", SECRET)) {
            connection.start();
            Session session = connection.createSession();
            Session other = boss.createSession();
            other.createProducer(other.createQueue("OUT.SECRET")).send(other.createMessage());
            other.createTemporaryQueue();
            String prefix = "ActiveMQ.Statistics.Destination.";

            assertEquals(
                    Set.of("queue://ORDERS", "queue://OUT.MINE"),
                    sizes(session, session.createQueue(prefix + ">")).keySet());
            for (String hidden : List.of("OUT.SECRET", "topic://>", "temp-topic://>")) {
                assertEquals(Map.of(), sizes(session, session.createQueue(prefix + hidden)));
            }
            Queue broker = session.createQueue("ActiveMQ.Statistics.Broker");
            Message request = session.createMessage();
            MapMessage total = (MapMessage) OpenWireFixture.next(ask(session, broker, request));
            assertEquals(
                    sizes(session, session.createQueue(prefix + "ORDERS")).get("queue://ORDERS"),
                    total.getLong("size"));
            request.setJMSReplyTo(session.createQueue("OUT.SECRET"));
            assertThrows(
                    JMSSecurityException.class, () -> session.createProducer(broker).send(request));

            // The advisories of a session arrive in order, and the last one lists this topic.
            TemporaryTopic last = session.createTemporaryTopic();
            DestinationSource source = ((ActiveMQConnection) connection).getDestinationSource();
            Awaitility.await()
                    .atMost(Duration.ofMillis(OpenWireFixture.WAIT_MS))
                    .until(() -> source.getTemporaryTopics().contains(last));
            assertEquals(
                    Set.of(new ActiveMQQueue("ORDERS"), new ActiveMQQueue("OUT.MINE")),
                    source.getQueues());
            assertEquals(Set.of(), source.getTopics());
            String id =
                    ((ActiveMQConnection) connection)
                            .getConnectionInfo()
                            .getConnectionId()
                            .getValue();
            assertEquals(
                    Set.of(id),
                    source.getTemporaryQueues().stream()
                            .map(ActiveMQTempQueue::getConnectionId)
                            .collect(Collectors.toSet()));
        }
    }

    /** Spring's {@code JmsTemplate} sends on another connection than its listener receives. */
    private static void replyOnOtherConnections(ActiveMQConnectionFactory factory, Queue requests)
            throws Exception {
        try (Connection pooled = factory.createConnection("other-user", SECRET);
                Connection listener = factory.createConnection("other-user", SECRET)) {
            pooled.start();
            listener.start();
            Destination replyTo =
                    OpenWireFixture.next(listener.createSession().createConsumer(requests))
                            .getJMSReplyTo();
            reply(pooled, replyTo, "pooled");
            try (Connection fresh = factory.createConnection("other-user", SECRET)) {
                reply(fresh, replyTo, "new");
            }
        }
    }

    private static void reply(Connection connection, Destination replyTo, String text)
            throws Exception {
        Session session = connection.createSession();
        session.createProducer(replyTo).send(session.createTextMessage(text));
    }
}
