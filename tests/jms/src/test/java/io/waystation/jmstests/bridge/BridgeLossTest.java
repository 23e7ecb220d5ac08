package io.waystation.jmstests.bridge;

import static io.waystation.jmstests.bridge.BridgeAdmin.assertContains;
import static io.waystation.jmstests.bridge.BridgeAdmin.assertRefused;
import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.jmstests.JakartaBridge;

import org.apache.activemq.artemis.api.core.client.ClientMessage;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.jms.client.ActiveMQMessage;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.activemq.artemis.utils.UUIDGenerator;
import org.apache.camel.CamelContext;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.jms.JmsComponent;
import org.apache.camel.component.jms.JmsConsumer;
import org.apache.camel.impl.DefaultCamelContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jms.listener.DefaultMessageListenerContainer;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import javax.jms.BytesMessage;
import javax.jms.DeliveryMode;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Queue;
import javax.jms.Session;
import javax.jms.TextMessage;
import javax.jms.Topic;

/**
 * Tests the places where a bridge skips a message or declares its work complete, with input that
 * only resembles an echo, a duplicate or an empty source.
 */
@Tag("full")
@Tag("migration")
final class BridgeLossTest extends BridgeFixture {
    private static final int COUNT = 20;
    private static final String DUPLICATE_ID = "_AMQ_DUPL_ID";

    @BeforeAll
    void startOneNode(@TempDir Path directory) throws Exception {
        start(WARM, 1, ClusterPlan.SINGLE, directory);
    }

    @AfterEach
    void deleteBridges() {
        deleteAllBridges();
    }

    @ParameterizedTest
    @CsvSource({"ACTIVEMQ, true", "ACTIVEMQ, false", "ARTEMIS, true", "ARTEMIS, false"})
    void theAnswersOfACamelRouteCross(Vendor vendor, boolean isRouteHere) throws Exception {
        String name = bridgeBothWays(vendor, "camel-" + isRouteHere);
        VendorProcess broker = brokers.get(vendor);
        try (Application publisher = isRouteHere ? broker.connect() : connect();
                CamelContext camel = new DefaultCamelContext()) {
            JmsComponent jms =
                    JmsComponent.jmsComponent(
                            (jakarta.jms.ConnectionFactory)
                                    JakartaBridge.convert(
                                            isRouteHere ? factory : vendor.factory(broker.url)));
            if (!isRouteHere) {
                jms.setUsername(Vendor.USER);
                jms.setPassword(Vendor.PASSWORD);
            }
            camel.addComponent("jms", jms);
            RouteBuilder.addRoutes(
                    camel,
                    routes ->
                            routes.from("jms:topic:" + name)
                                    .filter(routes.body().startsWith("event"))
                                    .setBody(routes.simple("answer to ${body}"))
                                    .to("jms:topic:" + name));
            camel.start();
            JmsConsumer route = (JmsConsumer) camel.getRoutes().getFirst().getConsumer();
            var listener = (DefaultMessageListenerContainer) route.getListenerContainer();
            BridgeAdmin.await(listener::isRegisteredWithDestination, Boolean::booleanValue);

            Topic topic = publisher.session.createTopic(name);
            MessageConsumer subscriber = publisher.session.createConsumer(topic);
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                publisher.producer.send(topic, publisher.session.createTextMessage("event " + i));
                expected.addAll(List.of("event " + i, "answer to event " + i));
            }
            // An echo would arrive before the last answer, and take its place.
            assertEquals(
                    expected.stream().sorted().toList(),
                    texts(subscriber, expected.size()).stream().sorted().toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"ACTIVEMQ, true", "ACTIVEMQ, false", "ARTEMIS, true", "ARTEMIS, false"})
    void anUnchangedCopyCrossesButNotItsOriginal(Vendor vendor, boolean isCopiedHere)
            throws Exception {
        String name = bridgeBothWays(vendor, "copy-" + isCopiedHere);
        String back = isCopiedHere ? "OUTBOUND" : "INBOUND";
        admin.control(back, "pause");
        try (Application theirs = brokers.get(vendor).connect();
                Application ours = connect()) {
            Application publisher = isCopiedHere ? theirs : ours;
            Application copier = isCopiedHere ? ours : theirs;
            Topic topic = publisher.session.createTopic(name);
            Topic otherTopic = copier.session.createTopic(name);
            MessageConsumer subscriber = publisher.session.createConsumer(topic);
            MessageConsumer originals = copier.session.createConsumer(otherTopic);

            publisher.producer.send(topic, publisher.session.createTextMessage("same"));
            // With its higher priority, the copy can overtake the original.
            copier.producer.send(
                    otherTopic, Application.receive(originals), DeliveryMode.PERSISTENT, 9, 0);
            copier.producer.send(otherTopic, copier.session.createTextMessage("end"));
            admin.control(back, "resume");
            assertEquals(List.of("same", "same", "end"), texts(subscriber, 3));
        }
        BridgeAdmin.await(() -> admin.depth("waystation.INBOUND.echoes"), depth -> depth == 0);
    }

    @Test
    void moreEchoesThanFitInMemoryWaitBehindACopy() throws Exception {
        int backlog = 25_000;
        String name = bridgeBothWays(Vendor.ARTEMIS, "backlog");
        admin.control("INBOUND", "pause");
        try (Application theirs = brokers.get(Vendor.ARTEMIS).connect();
                Application ours = connect();
                Session batch = ours.connection.createSession(true, Session.SESSION_TRANSACTED)) {
            Topic remote = theirs.session.createTopic(name);
            Topic topic = ours.session.createTopic(name);
            try (MessageConsumer copier = theirs.session.createConsumer(remote)) {
                ours.producer.send(topic, ours.session.createTextMessage("copied"));
                theirs.producer.send(remote, Application.receive(copier));
            }
            MessageProducer publisher = batch.createProducer(topic);
            for (int i = 1; i <= backlog; i++) {
                publisher.send(batch.createTextMessage("echo"));
                if (i % 1_000 == 0) {
                    batch.commit();
                }
            }
            admin.await("OUTBOUND", "moved", backlog + 1);
            theirs.producer.send(remote, theirs.session.createTextMessage("end"));

            MessageConsumer subscriber = ours.session.createConsumer(topic);
            admin.control("INBOUND", "resume");
            assertEquals(List.of("copied", "end"), texts(subscriber, 2));
        }
    }

    private String bridgeBothWays(Vendor vendor, String purpose) {
        String topic = vendor.id() + "-" + purpose;
        for (String direction : List.of("OUTBOUND", "INBOUND")) {
            admin.create(
                    direction,
                    vendor.id(),
                    direction,
                    Map.of("kind", "TOPIC", "destination", topic));
        }
        return topic;
    }

    @Test
    void theDeadLettersOfTwoSubscriptionsAllArrive() throws Exception {
        String name = Vendor.DEAD_LETTERS;
        try (Application theirs = brokers.get(Vendor.ARTEMIS).connect();
                Application ours = connect();
                Session failing =
                        theirs.connection.createSession(true, Session.SESSION_TRANSACTED)) {
            theirs.send(name, "first");
            Topic topic = failing.createTopic(Vendor.FAILING_TOPIC);
            List<MessageConsumer> subscribers =
                    List.of(
                            failing.createSharedDurableConsumer(topic, "billing"),
                            failing.createSharedDurableConsumer(topic, "shipping"));
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < COUNT / 2; i++) {
                theirs.producer.send(topic, theirs.session.createTextMessage("order " + i));
                expected.addAll(List.of("billing order " + i, "shipping order " + i));
            }
            for (MessageConsumer subscriber : subscribers) {
                assertEquals(COUNT / 2, texts(subscriber, COUNT / 2).size());
            }
            failing.rollback();

            storeInTwoParts(name, 6);
            assertEquals("first", ours.text(name));
            List<String> arrived = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                TextMessage letter = (TextMessage) ours.receive(name);
                arrived.add(letter.getStringProperty("_AMQ_ORIG_QUEUE") + " " + letter.getText());
            }
            assertEquals(expected.stream().sorted().toList(), arrived.stream().sorted().toList());
        }
    }

    @Test
    void messagesThatAreEqualInEverythingAllArrive() throws Exception {
        String name = "artemis-twins";
        try (Application theirs = brokers.get(Vendor.ARTEMIS).connect();
                Application ours = connect()) {
            theirs.send(name, "first");
            ClientSession core = ((ActiveMQSession) theirs.session).getCoreSession();
            ClientMessage twin = core.createMessage(ClientMessage.TEXT_TYPE, true);
            twin.setUserID(UUIDGenerator.getInstance().generateUUID());
            twin.getBodyBuffer().writeNullableSimpleString(null);
            for (int i = 0; i < COUNT; i++) {
                core.createProducer(name).send(twin);
            }
            theirs.send(name, "end");

            storeInTwoParts(name, 6);
            assertEquals("first", ours.text(name));
            for (int i = 0; i < COUNT; i++) {
                assertEquals("ID:" + twin.getUserID(), ours.receive(name).getJMSMessageID());
            }
            assertEquals("end", ours.text(name));
        }
    }

    /** Reconnects a new inbound bridge when it has stored some messages, and committed none. */
    private void storeInTwoParts(String queue, int firstPart) {
        admin.limit(queue, firstPart);
        admin.create(queue, Vendor.ARTEMIS.id(), "INBOUND", Map.of());
        admin.await(queue, "state", "BLOCKED");
        admin.control(queue, "pause");
        admin.limit(queue, 0);
        admin.control(queue, "resume");
    }

    @ParameterizedTest
    @EnumSource
    void aBridgeIsNotDeletedBeforeItsRequestsAreAnswered(Vendor vendor) throws Exception {
        String name = admin.bridge(vendor, "INBOUND", "asked");
        try (Application theirs = brokers.get(vendor).connect();
                Application ours = connect()) {
            Queue replies = theirs.session.createQueue(name + ".replies");
            for (int i = 0; i < COUNT; i++) {
                Message request = theirs.session.createTextMessage(Integer.toString(i));
                request.setJMSReplyTo(replies);
                theirs.send(name, request);
            }
            admin.await(name, "moved", COUNT);
            assertRefused("not answered yet (20)", () -> admin.api().delete("/bridges/" + name));

            List<TextMessage> requests = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                requests.add((TextMessage) ours.receive(name));
            }
            TextMessage last = requests.removeLast();
            for (TextMessage request : requests) {
                answer(request, ours);
            }
            // A second reply to one request does not stand for the reply to another.
            answer(requests.getFirst(), ours);
            theirs.expectNumbers(replies.getQueueName(), 0, COUNT - 1);
            theirs.expectNumbers(replies.getQueueName(), 0, 1);
            assertRefused("not answered yet (1)", () -> admin.api().delete("/bridges/" + name));

            answer(last, ours);
            theirs.expectNumbers(replies.getQueueName(), COUNT - 1, COUNT);
            // Other messages may still wait in the queue.
            ours.send(name, "no request");
            admin.api().delete("/bridges/" + name);
        }
    }

    private static void answer(TextMessage request, Application responder) throws JMSException {
        Message reply = responder.session.createTextMessage(request.getText());
        reply.setJMSCorrelationID(request.getJMSMessageID());
        responder.producer.send(request.getJMSReplyTo(), reply);
    }

    @Test
    void messagesWithADuplicateIdGoBack() throws Exception {
        String name = admin.bridge(Vendor.ARTEMIS, "INBOUND", "unique");
        try (Application theirs = brokers.get(Vendor.ARTEMIS).connect()) {
            for (int i = 0; i < COUNT; i++) {
                Message message = theirs.session.createTextMessage(Integer.toString(i));
                message.setStringProperty(DUPLICATE_ID, "order-" + i);
                theirs.send(name, message);
            }
            admin.await(name, "moved", COUNT);
            admin.control(name, "pause");
            admin.create("back", Vendor.ARTEMIS.id(), "OUTBOUND", Map.of("destination", name));
            for (int i = 0; i < COUNT; i++) {
                assertEquals(
                        "order-" + i,
                        theirs.receive(name).getStringProperty("WaystationDuplicateID"));
            }
        }
    }

    @Test
    void aWindowDropsNothingThatABridgeSetsAsideAgain() throws Exception {
        admin.api().put("/jms/policies/%3E", Map.of("duplicateWindowMs", 600_000));
        String name = admin.bridge(Vendor.ARTEMIS, "OUTBOUND", "window");
        try (Application ours = connect()) {
            for (int i = 0; i < COUNT; i++) {
                Message object = ours.session.createObjectMessage(new File("f"));
                if (i < 15) {
                    object.setStringProperty(DUPLICATE_ID, "order-" + i);
                }
                ours.send(name, object);
            }
            admin.await(name, "setAside", COUNT);
            admin.control(name, "retry");

            String aside = "/jms/queues/waystation." + name + ".aside/messages";
            BridgeAdmin.await(
                    () ->
                            admin
                                    .api()
                                    .get(aside)
                                    .findValuesAsText("WaystationAsideRetries")
                                    .stream()
                                    .filter("1"::equals)
                                    .count(),
                    retried -> retried == COUNT);
            admin.await(name, "setAside", COUNT);
        } finally {
            admin.api().delete("/jms/policies/%3E");
        }
    }

    @Test
    void aMessageWithADuplicateIdCanBeSetAsideTwice() throws Exception {
        String name = admin.bridge(Vendor.ARTEMIS, "INBOUND", "twice");
        try (Application theirs = brokers.get(Vendor.ARTEMIS).connect();
                Application ours = connect()) {
            Message object = theirs.session.createObjectMessage(new File("f"));
            object.setStringProperty(DUPLICATE_ID, "one");
            theirs.send(name, object);
            admin.await(name, "setAside", 1);
            admin.control(name, "retry");
            BridgeAdmin.await(() -> retriesOfAside(theirs, name), List.of(1)::equals);

            admin.api().put("/bridge-brokers/artemis", Map.of("allowedClasses", "java.io.File"));
            admin.control(name, "retry");
            assertEquals("one", ours.receive(name).getStringProperty(DUPLICATE_ID));
        } finally {
            admin.api().put("/bridge-brokers/artemis", Map.of("allowedClasses", ""));
        }
    }

    private static List<Object> retriesOfAside(Application theirs, String bridge) {
        try (var browser =
                theirs.session.createBrowser(
                        theirs.session.createQueue("waystation." + bridge + ".aside"))) {
            List<Object> retries = new ArrayList<>();
            for (var all = browser.getEnumeration(); all.hasMoreElements(); ) {
                retries.add(
                        ((Message) all.nextElement()).getObjectProperty("WaystationAsideRetries"));
            }
            return retries;
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aBodyThatJmsCannotReadIsKeptAndBlocksTheDeletion() throws Exception {
        String name = admin.bridge(Vendor.ARTEMIS, "INBOUND", "core");
        try (Application theirs = brokers.get(Vendor.ARTEMIS).connect();
                Application ours = connect()) {
            ClientSession core = ((ActiveMQSession) theirs.session).getCoreSession();
            ClientMessage untyped = core.createMessage(true);
            untyped.getBodyBuffer().writeString("payload");
            core.createProducer(name).send(untyped);
            Message empty = theirs.session.createMessage();
            theirs.send(name, empty);

            assertEquals(empty.getJMSMessageID(), ours.receive(name).getJMSMessageID());
            assertContains("body that JMS cannot read", aside(name));
            ActiveMQMessage kept =
                    (ActiveMQMessage) theirs.receive("waystation." + name + ".aside");
            assertEquals("payload", kept.getCoreMessage().getBodyBuffer().readString());
            assertRefused("set aside", () -> admin.api().delete("/bridges/" + name));
        }
    }

    @Test
    void aSubscriptionBehindASlowNetworkIsNotTakenForEmpty() throws Exception {
        String name = "activemq-distant";
        VendorProcess broker = brokers.get(Vendor.ACTIVEMQ);
        try (SlowLink link = new SlowLink(broker);
                Application theirs = broker.connect();
                Application ours = connect()) {
            admin.api().put("/bridge-brokers/activemq", Map.of("url", link.url()));
            admin.create(name, Vendor.ACTIVEMQ.id(), "INBOUND", Map.of("kind", "TOPIC"));
            admin.control(name, "pause");
            MessageConsumer subscriber =
                    ours.session.createConsumer(ours.session.createTopic(name));
            BytesMessage large = theirs.session.createBytesMessage();
            large.writeBytes(new byte[1_500_000]);
            theirs.producer.send(theirs.session.createTopic(name), large);

            assertRefused("in its subscription", () -> admin.api().delete("/bridges/" + name));
            admin.control(name, "resume");
            assertEquals(
                    large.getJMSMessageID(), Application.receive(subscriber).getJMSMessageID());
        } finally {
            admin.api().put("/bridge-brokers/activemq", Map.of("url", broker.url));
        }
    }

    private static List<String> texts(MessageConsumer consumer, int count) throws JMSException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            texts.add(((TextMessage) Application.receive(consumer)).getText());
        }
        return texts;
    }
}
