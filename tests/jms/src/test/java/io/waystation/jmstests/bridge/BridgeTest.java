package io.waystation.jmstests.bridge;

import static io.waystation.jmstests.bridge.BridgeAdmin.assertContains;
import static io.waystation.jmstests.bridge.BridgeAdmin.assertRefused;
import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.jmstests.MetricsScraper;

import org.apache.activemq.artemis.core.security.CheckType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

import javax.jms.BytesMessage;
import javax.jms.DeliveryMode;
import javax.jms.JMSException;
import javax.jms.MapMessage;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.ObjectMessage;
import javax.jms.Queue;
import javax.jms.StreamMessage;
import javax.jms.TextMessage;

/** Tests what bridges do with messages, against ActiveMQ Classic and Artemis. */
@Tag("full")
@Tag("migration")
final class BridgeTest extends BridgeFixture {
    private static final Map<String, Object> PROPERTIES =
            Map.of(
                    "flag",
                    true,
                    "tiny",
                    (byte) 1,
                    "small",
                    (short) 2,
                    "count",
                    3,
                    "big",
                    4L,
                    "ratio",
                    0.5f,
                    "exact",
                    0.25,
                    "city",
                    "杭州",
                    "JMSXGroupID",
                    "g",
                    "JMSXGroupSeq",
                    7);

    @BeforeAll
    void startOneNode(@TempDir Path directory) throws Exception {
        start(WARM, 1, ClusterPlan.SINGLE, directory);
    }

    @AfterEach
    void deleteBridges() {
        deleteAllBridges();
    }

    @ParameterizedTest
    @EnumSource
    void keepsMessagesAndRoutesRepliesInBothDirections(Vendor vendor) throws Exception {
        String in = admin.bridge(vendor, "INBOUND", "in");
        String out = admin.bridge(vendor, "OUTBOUND", "out");
        try (Application theirs = brokers.get(vendor).connect();
                Application ours = connect()) {
            assertHeadersKept(theirs, in, ours, true);
            assertHeadersKept(ours, out, theirs, false);
            assertBodiesKept(theirs, in, ours);
            assertBodiesKept(ours, out, theirs);

            MessageProducer anonymous =
                    theirs.session.createProducer(theirs.session.createQueue(in));
            anonymous.setDisableMessageID(true);
            anonymous.send(theirs.session.createTextMessage("0"));
            anonymous.send(theirs.session.createTextMessage("1"));
            ours.expectNumbers(in, 0, 2);

            List<Exchange> exchanges = Exchange.beginAll(theirs, in, ours);
            exchanges.addAll(Exchange.beginAll(ours, out, theirs));
            // Both replace the bridge's connections while the replies are outstanding.
            assertEquals("PAUSED", admin.control(in, "pause").path("state").asText());
            assertRefused("awaits replies", () -> admin.api().delete("/bridges/" + out));
            ours.send(
                    ((Queue) exchanges.getFirst().received().getJMSReplyTo()).getQueueName() + "x",
                    "to an altered address");
            Exchange.completeAll(exchanges);

            theirs.sendNumbers(in, 0, 30);
            assertEquals(1, admin.await(in, "depth", 30).path("setAside").asInt());
            assertContains("did not issue", aside(in));

            // And back.
            assertEquals(
                    "RUNNING",
                    admin.create("back", vendor.id(), "OUTBOUND", Map.of("destination", in))
                            .path("state")
                            .asText());
            assertRefused("would circle", () -> admin.control(in, "resume"));
            admin.api().delete("/bridges/" + out);
        }
    }

    private static void assertHeadersKept(
            Application from, String queue, Application to, boolean isInbound) throws JMSException {
        Message sent = from.session.createMessage();
        for (Map.Entry<String, Object> property : PROPERTIES.entrySet()) {
            sent.setObjectProperty(property.getKey(), property.getValue());
        }
        sent.setJMSType("order");
        sent.setJMSCorrelationID("c-1");
        from.producer.send(
                from.session.createQueue(queue), sent, DeliveryMode.NON_PERSISTENT, 7, 3_600_000);
        Message got = to.receive(queue);
        for (Map.Entry<String, Object> property : PROPERTIES.entrySet()) {
            assertEquals(
                    property.getValue(),
                    got.getObjectProperty(property.getKey()),
                    property.getKey());
        }
        assertEquals(
                List.of("order", "c-1", 7, DeliveryMode.NON_PERSISTENT),
                List.of(
                        got.getJMSType(),
                        got.getJMSCorrelationID(),
                        got.getJMSPriority(),
                        got.getJMSDeliveryMode()));
        assertEquals(
                sent.getJMSMessageID(),
                isInbound ? got.getJMSMessageID() : got.getStringProperty("WaystationMessageID"));
        assertEquals(
                sent.getJMSTimestamp(),
                isInbound ? got.getJMSTimestamp() : got.getLongProperty("WaystationTimestamp"));
        // JMS takes a lifetime, so an outbound message gains at most the duration of its send.
        long gainedMs = got.getJMSExpiration() - sent.getJMSExpiration();
        assertTrue(
                gainedMs >= 0 && gainedMs <= got.getJMSTimestamp() - sent.getJMSTimestamp(),
                gainedMs + " ms");
    }

    private static void assertBodiesKept(Application from, String queue, Application to)
            throws JMSException {
        byte[] large = new byte[(3 << 20) + 1];
        new Random(1).nextBytes(large);
        BytesMessage bytes = from.session.createBytesMessage();
        bytes.writeBytes(large);
        MapMessage map = from.session.createMapMessage();
        map.setString("text", "é");
        map.setBytes("raw", new byte[] {1, 2});
        StreamMessage stream = from.session.createStreamMessage();
        stream.writeLong(5);
        stream.writeString("end");
        ArrayList<Object> object = new ArrayList<>(List.of("a", 1, Duration.ofDays(1)));
        for (Message message :
                List.of(
                        from.session.createTextMessage("你好"),
                        from.session.createTextMessage(),
                        bytes,
                        map,
                        stream,
                        from.session.createObjectMessage(object))) {
            from.send(queue, message);
        }
        assertEquals("你好", to.text(queue));
        assertNull(to.text(queue));
        byte[] arrived = new byte[large.length];
        ((BytesMessage) to.receive(queue)).readBytes(arrived);
        assertArrayEquals(large, arrived);
        map = (MapMessage) to.receive(queue);
        assertEquals("é", map.getObject("text"));
        assertArrayEquals(new byte[] {1, 2}, map.getBytes("raw"));
        stream = (StreamMessage) to.receive(queue);
        assertEquals(List.of(5L, "end"), List.of(stream.readObject(), stream.readObject()));
        assertEquals(object, ((ObjectMessage) to.receive(queue)).getObject());
    }

    @ParameterizedTest
    @EnumSource
    void setsAnObjectAsideUntilItsClassIsAllowed(Vendor vendor, @TempDir Path directory)
            throws Exception {
        String broker = "/bridge-brokers/" + vendor.id();
        admin.api().upload(broker + "/files/shop.jar", jarOf(Invoice.class, directory));
        String in = admin.bridge(vendor, "INBOUND", "objects-in");
        String out = admin.bridge(vendor, "OUTBOUND", "objects-out");
        Invoice invoice = new Invoice(directory.resolve("deserialized").toString());
        try (Application theirs = brokers.get(vendor).connect();
                Application ours = connect()) {
            Message sent = theirs.session.createObjectMessage(invoice);
            sent.setIntProperty("amount", 5);
            theirs.producer.send(
                    theirs.session.createQueue(in), sent, DeliveryMode.PERSISTENT, 4, 3_600_000);
            theirs.send(in, "behind");
            ours.send(out, ours.session.createObjectMessage(invoice));
            ours.send(out, "behind");
            assertEquals(List.of("behind", "behind"), List.of(ours.text(in), theirs.text(out)));
            for (String bridge : List.of(in, out)) {
                // A retry that fails again keeps the message.
                admin.control(bridge, "retry");
                BridgeAdmin.await(
                        () -> aside(bridge), text -> text.contains("Invoice is not allowed"));
                admin.await(bridge, "setAside", 1);
            }
            assertFalse(Files.exists(Path.of(invoice.evidence())));
            awaitAlarm("Bridge " + in + " has set messages aside");

            admin.api().put(broker, Map.of("allowedClasses", Invoice.class.getPackageName()));
            admin.control(in, "retry");
            admin.control(out, "retry");
            ObjectMessage got = (ObjectMessage) ours.receive(in);
            assertTrue(Files.exists(Path.of(invoice.evidence())));
            assertEquals(
                    List.of(invoice, sent.getJMSMessageID(), sent.getJMSExpiration(), 5),
                    List.of(
                            got.getObject(),
                            got.getJMSMessageID(),
                            got.getJMSExpiration(),
                            got.getIntProperty("amount")));
            assertEquals(invoice, ((ObjectMessage) theirs.receive(out)).getObject());
            admin.await(in, "setAside", 0);
            admin.await(out, "setAside", 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTopicReachesTheSubscribersOfBothSidesOnce(Vendor vendor) throws Exception {
        String topic = vendor.id() + "-prices";
        for (String direction : List.of("INBOUND", "OUTBOUND")) {
            admin.create(
                    direction,
                    vendor.id(),
                    direction,
                    Map.of("kind", "TOPIC", "destination", topic));
            assertEquals("PAUSED", admin.control(direction, "pause").path("state").asText());
        }
        try (Application theirs = brokers.get(vendor).connect();
                Application ours = connect()) {
            List<MessageConsumer> subscribers =
                    List.of(
                            theirs.session.createConsumer(theirs.session.createTopic(topic)),
                            ours.session.createConsumer(ours.session.createTopic(topic)));
            // An echo of one round would arrive before the bridged message of the next.
            for (int round = 0; round < 3; round++) {
                theirs.producer.send(
                        theirs.session.createTopic(topic),
                        theirs.session.createTextMessage("theirs" + round));
                ours.producer.send(
                        ours.session.createTopic(topic),
                        ours.session.createTextMessage("ours" + round));
                for (String bridge :
                        round == 0 ? List.of("INBOUND", "OUTBOUND") : List.<String>of()) {
                    assertRefused(
                            "messages in its subscription",
                            () -> admin.api().delete("/bridges/" + bridge));
                    admin.control(bridge, "resume");
                }
                for (MessageConsumer subscriber : subscribers) {
                    String first = ((TextMessage) Application.receive(subscriber)).getText();
                    String second = ((TextMessage) Application.receive(subscriber)).getText();
                    assertEquals(Set.of("theirs" + round, "ours" + round), Set.of(first, second));
                }
            }
        }
        for (String bridge : List.of("INBOUND", "OUTBOUND")) {
            admin.await(bridge, "moved", 3);
            admin.await(bridge, "depth", 0);
            admin.api().delete("/bridges/" + bridge);
        }
        assertEquals(0, admin.api().get("/jms/subscriptions").size());
        for (String queue : List.of("INBOUND.state", "INBOUND.echoes", "OUTBOUND.state")) {
            assertRefused("does not exist", () -> admin.depth("waystation." + queue));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSendThatTheRemoteBrokerDeniesStaysInItsQueue(Vendor vendor) throws Exception {
        String name = vendor.id() + "-denied";
        try (Application ours = connect()) {
            ours.sendNumbers(name, 0, 3);
            brokers.get(vendor).deny("READ.ONLY", CheckType.SEND);
            admin.create(name, vendor.id(), "OUTBOUND", Map.of("remoteDestination", "READ.ONLY"));
            assertEquals(
                    3,
                    admin.await(name, "problem", ".*denied access.*permissions there")
                            .path("depth")
                            .asInt());
            assertRefused("Waystation has messages", () -> admin.api().delete("/bridges/" + name));
            admin.api().delete("/bridges/" + name + "?force=true");
            ours.expectNumbers(name, 0, 3);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPartlyStoredBatchIsNotRepeated(Vendor vendor) throws Exception {
        String name = vendor.id() + "-partly";
        try (Application theirs = brokers.get(vendor).connect();
                Application ours = connect()) {
            admin.limit(name, 7);
            theirs.sendNumbers(name, 0, 50);
            admin.create(name, vendor.id(), "INBOUND", Map.of());
            admin.await(name, "state", "BLOCKED");
            admin.control(name, "pause");
            admin.limit(name, 0);
            admin.control(name, "resume");
            ours.expectNumbers(name, 0, 50);
        }
    }

    @ParameterizedTest
    @EnumSource
    void passesOverMessagesIfTheAsideQueueIsDenied(Vendor vendor) throws Exception {
        String name = vendor.id() + "-locked";
        VendorProcess broker = brokers.get(vendor);
        broker.deny("waystation." + name + ".aside", CheckType.SEND);
        try (Application theirs = broker.connect();
                Application ours = connect()) {
            for (int i = 0; i < 3; i++) {
                theirs.sendNumbers(name, 5 * i, 5 * i + 5);
                theirs.send(name, theirs.session.createObjectMessage(new File("f" + i)));
            }
            admin.create(name, vendor.id(), "INBOUND", Map.of());
            ours.expectNumbers(name, 0, 15);
            admin.await(name, "setAside", 3);
            assertContains("WaystationAsideInPlace", aside(name));
            MessageProducer anonymous =
                    theirs.session.createProducer(theirs.session.createQueue(name));
            anonymous.setDisableMessageID(true);
            anonymous.send(theirs.session.createTextMessage("behind"));
            assertEquals("behind", ours.text(name));
            admin.await(name, "depth", 3);

            broker.deny("waystation." + name + ".aside", CheckType.CONSUME);
            admin.api()
                    .put(
                            "/bridge-brokers/" + vendor.id(),
                            Map.of("allowedClasses", "java.io.File"));
            assertEquals("RUNNING", admin.control(name, "retry").path("state").asText());
            for (int i = 0; i < 3; i++) {
                assertEquals(new File("f" + i), ((ObjectMessage) ours.receive(name)).getObject());
            }
            admin.await(name, "setAside", 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTopicWaitsUntilItsAsideQueueIsGranted(Vendor vendor) throws Exception {
        String name = vendor.id() + "-held";
        String aside = "waystation." + name + ".aside";
        VendorProcess broker = brokers.get(vendor);
        broker.deny(aside, CheckType.SEND);
        admin.create(name, vendor.id(), "INBOUND", Map.of("kind", "TOPIC"));
        try (Application theirs = broker.connect();
                Application ours = connect()) {
            MessageConsumer subscriber =
                    ours.session.createConsumer(ours.session.createTopic(name));
            MessageProducer publisher =
                    theirs.session.createProducer(theirs.session.createTopic(name));
            publisher.send(theirs.session.createTextMessage("before"));
            publisher.send(theirs.session.createObjectMessage(RetentionPolicy.CLASS));
            publisher.send(theirs.session.createTextMessage("behind"));
            assertEquals("before", ((TextMessage) Application.receive(subscriber)).getText());
            admin.await(name, "problem", ".*not allowed.*consume the queue " + aside + " there");
            broker.grant(aside, CheckType.SEND);
            assertEquals("behind", ((TextMessage) Application.receive(subscriber)).getText());
            assertEquals(
                    RetentionPolicy.CLASS, ((ObjectMessage) theirs.receive(aside)).getObject());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDeniedReplyQueueSetsOnlyRequestsAside(Vendor vendor) throws Exception {
        String name = admin.bridge(vendor, "OUTBOUND", "deaf");
        brokers.get(vendor).deny("waystation." + name + ".replies.0", CheckType.CONSUME);
        try (Application theirs = brokers.get(vendor).connect();
                Application ours = connect()) {
            Message request = ours.session.createTextMessage("request");
            request.setJMSReplyTo(ours.session.createTemporaryQueue());
            ours.send(name, request);
            ours.send(name, "behind");
            assertEquals("behind", theirs.text(name));
            assertContains("cannot receive the reply", aside(name));
        }
    }

    @ParameterizedTest
    @EnumSource
    void connectsWithAnUploadedTrustStore(Vendor vendor) throws Exception {
        VendorProcess broker = brokers.get(vendor);
        String path = "/bridge-brokers/" + vendor.id();
        admin.api().upload(path + "/files/" + Vendor.KEY_STORE, broker.keyStore());
        admin.api().put(path, vendor.tlsSettings(broker.tlsAddress));
        try (Application theirs = broker.connect();
                Application ours = connect()) {
            String name = admin.bridge(vendor, "INBOUND", "tls");
            theirs.send(name, "encrypted");
            assertEquals("encrypted", ours.text(name));
            assertFalse(
                    admin.api().get("/bridge-brokers").toString().contains(Vendor.STORE_PASSWORD));
        } finally {
            admin.api().put(path, Map.of("url", broker.url, "properties", Map.of()));
        }
    }

    @Test
    void aMessageThatTheRemoteBrokerRefusesBlocksNothing() throws Exception {
        String name = admin.bridge(Vendor.ARTEMIS, "OUTBOUND", "refused");
        admin.control(name, "pause");
        try (Application theirs = brokers.get(Vendor.ARTEMIS).connect();
                Application ours = connect()) {
            ours.sendNumbers(name, 0, 10);
            Message badName = ours.session.createMessage();
            badName.setStringProperty("content-type", "text");
            ours.send(name, badName);
            // Artemis drops the connection that sends so large a header.
            Message tooLarge = ours.session.createMessage();
            tooLarge.setStringProperty("filler", "x".repeat(255_000));
            ours.send(name, tooLarge);
            ours.sendNumbers(name, 10, 20);
            admin.control(name, "resume");
            theirs.expectNumbers(name, 0, 20);
            admin.await(name, "setAside", 2);
        }
    }

    @Test
    void explainsMistakesOnTheCommandLine(@TempDir Path directory) throws Exception {
        VendorProcess broker = brokers.get(Vendor.ACTIVEMQ);
        String healthy = admin.bridge(Vendor.ACTIVEMQ, "INBOUND", "healthy");
        String path = "/bridge-brokers/old";
        Executable test = () -> admin.api().post(path + "/test", Map.of());
        admin.api().put(path, Map.of("url", broker.url, "user", Vendor.USER, "password", "wrong"));
        assertContains(
                "Upload the client's jars",
                assertThrows(
                                AssertionError.class,
                                () ->
                                        cluster.commandAsAdministrator(
                                                "bridge",
                                                "create",
                                                "mistaken",
                                                "activemq-mistaken",
                                                "--broker=old",
                                                "--direction=INBOUND"))
                        .getMessage());

        List<Path> jars = broker.vendor.clientJars();
        Path client =
                jars.stream()
                        .filter(jar -> jar.toString().contains("activemq-client"))
                        .findFirst()
                        .orElseThrow();
        Path truncated =
                Files.write(
                        directory.resolve("cut.jar"),
                        Arrays.copyOf(Files.readAllBytes(client), 5_000));
        assertRefused(
                "incomplete or not a jar",
                () -> admin.api().upload(path + "/files/cut.jar", truncated));
        admin.api().upload(path + "/files/" + client.getFileName(), client);
        assertRefused("all its dependencies", test);
        cluster.commandAsAdministrator(
                Stream.concat(
                                Stream.of("bridge", "broker", "upload", "old"),
                                jars.stream().map(Path::toString))
                        .toArray(String[]::new));
        assertRefused("Check the user, its password", test);
        admin.api().put(path, Map.of("properties", Map.of("colour", "red")));
        assertRefused("property colour", test);
        admin.api().put(path, Map.of("properties", Map.of()));
        awaitAlarm("Bridge mistaken is FAILED");
        assertRefused(
                "Delete the bridges first",
                () -> admin.api().delete("/cluster-plugins/migration-jms"));

        try (Application theirs = broker.connect();
                Application ours = connect()) {
            theirs.send(healthy, "unaffected");
            assertEquals("unaffected", ours.text(healthy));
        }
        BridgeAdmin.await(
                this::metrics,
                text ->
                        text.matches("(?s).*bridge_moved_total\\{[^}]*healthy[^}]*} 1.*")
                                && text.matches("(?s).*bridge_up\\{[^}]*mistaken[^}]*} 0.*"));

        Path password =
                Files.writeString(
                        directory.resolve("password"), "\uFEFF" + Vendor.PASSWORD + "\r\n");
        cluster.commandAsAdministrator(
                "bridge", "broker", "put", "old", "--remote-password-file", password.toString());
        admin.await("mistaken", "state", "RUNNING");
        assertContains("RUNNING", cluster.command("n1", "bridge", "status"));
        assertFalse(
                (admin.api().get("/bridge-brokers") + "" + admin.api().get("/audit"))
                        .contains(Vendor.PASSWORD));
    }

    private String metrics() {
        return MetricsScraper.scrape(cluster, "n1")
                .lines()
                .filter(line -> line.startsWith("waystation_plugin_"))
                .collect(Collectors.joining("\n"));
    }

    private void awaitAlarm(String text) {
        BridgeAdmin.await(admin::alarms, alarms -> alarms.contains(text));
    }

    private static Path jarOf(Class<?> type, Path directory) throws IOException {
        String entry = type.getName().replace('.', '/') + ".class";
        Path jar = directory.resolve("shop.jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar));
                InputStream in = type.getResourceAsStream("/" + entry)) {
            out.putNextEntry(new ZipEntry(entry));
            in.transferTo(out);
        }
        return jar;
    }
}
