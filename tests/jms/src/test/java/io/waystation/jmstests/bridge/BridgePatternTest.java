package io.waystation.jmstests.bridge;

import static io.waystation.jmstests.bridge.BridgeAdmin.assertContains;
import static io.waystation.jmstests.bridge.BridgeAdmin.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.fasterxml.jackson.databind.JsonNode;

import org.apache.activemq.broker.region.policy.ConstantPendingMessageLimitStrategy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import javax.jms.Connection;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.ObjectMessage;
import javax.jms.Session;

/** Tests the bridges that take a pattern of queues. */
@Tag("full")
@Tag("migration")
final class BridgePatternTest extends ClassicFixture {
    private static final int QUEUES = 1_000;

    @Test
    void movesPresentAndLaterQueuesInOrderAndBack() throws Exception {
        startClassic(_ -> {});
        theirs.sendNumbers("A.LONG", 0, 3_000);
        theirs.sendNumbers("A.B.SHORT", 0, 3);
        theirs.send("OTHER", "stays");
        assertEquals(2, bridge("in", "INBOUND", "A.>").path("queues").asInt());
        theirs.sendNumbers("A.LATER", 0, 3);
        ours.expectNumbers("A.LATER", 0, 3);
        awaitQueue("in", "A.LONG", "moved", 3_000);
        admin.await("in", "depth", 0);
        assertContains("A.B.SHORT", cluster.commandAsAdministrator("bridge", "queues", "in"));
        String listed = admin.api().get("/jms/queues").toString();
        assertFalse(listed.contains("waystation.") || listed.contains("OTHER"), listed);

        assertRefused("already moves", () -> bridge("twice", "INBOUND", "*.LONG"));
        assertRefused("circle", () -> bridge("out", "OUTBOUND", "A.B.*"));
        admin.control("in", "pause");
        bridge("out", "OUTBOUND", "A.>");
        awaitQueue("out", "A.LONG", "moved", 3_000);
        delete("in");
        theirs.expectNumbers("A.LONG", 0, 3_000);
        theirs.expectNumbers("A.B.SHORT", 0, 3);
        expectNoMore(ours, "A.LONG", theirs);
        assertEquals("stays", theirs.text("OTHER"));
    }

    @Test
    void movesAThousandQueuesOverOneConnection() throws Exception {
        // The distribution's configuration has such a limit, which would cut the list short.
        PolicyEntry limited = new PolicyEntry();
        limited.setPendingMessageLimitStrategy(new ConstantPendingMessageLimitStrategy());
        PolicyMap policies = new PolicyMap();
        policies.setDefaultEntry(limited);
        startClassic(service -> service.setDestinationPolicy(policies));
        for (int i = 0; i < QUEUES; i++) {
            theirs.sendNumbers("MANY." + i, 0, 3);
        }
        assertEquals(QUEUES, bridge("many", "INBOUND", "MANY.*").path("queues").asInt());
        admin.await("many", "moved", 3 * QUEUES);
        admin.await("many", "depth", 0);
        assertEquals(2, classic.service.getBroker().getClients().length);
        assertEquals(
                Set.of(3),
                admin.api()
                        .get("/jms/queues")
                        .valueStream()
                        .filter(each -> each.path("name").asText().startsWith("MANY."))
                        .map(each -> each.path("depth").asInt())
                        .collect(Collectors.toSet()));
        delete("many");

        bridge("back", "OUTBOUND", "MANY.*");
        admin.await("back", "moved", 3 * QUEUES);
        admin.await("back", "depth", 0);
        delete("back");
        theirs.expectNumbers("MANY.999", 0, 3);
    }

    @Test
    void aFullOrRefusedQueueHoldsUpNoOther() throws Exception {
        startClassic(_ -> {});
        admin.limit("B.FULL", 2);
        theirs.sendNumbers("B.FULL", 0, 10);
        theirs.sendNumbers("B.DENIED", 0, 10);
        classic.denied.add("read B.DENIED");
        bridge("in", "INBOUND", "B.>");
        awaitQueue("in", "B.FULL", "problem", ".*waits for room.*");
        awaitQueue("in", "B.DENIED", "problem", ".*denied access.*");
        awaitQueue("in", "B.DENIED", "depth", -1);
        theirs.sendNumbers("B.FREE", 0, 10);
        ours.expectNumbers("B.FREE", 0, 10);
        admin.await("in", "state", "BLOCKED");
        assertRefused("old has messages in B.FULL", () -> delete("in"));
        assertRefused("messages in B.DENIED is unknown", () -> delete("in"));

        classic.denied.clear();
        admin.limit("B.FULL", 0);
        for (String queue : List.of("B.FULL", "B.DENIED")) {
            ours.expectNumbers(queue, 0, 10);
            expectNoMore(theirs, queue, ours);
        }
        admin.await("in", "state", "RUNNING");

        admin.control("in", "pause");
        classic.denied.add("write B.REFUSED");
        ours.sendNumbers("B.REFUSED", 0, 3);
        bridge("out", "OUTBOUND", "B.>");
        awaitQueue("out", "B.REFUSED", "problem", ".*denied access.*");
        expectNoMore(ours, "B.TAKEN", theirs);
        assertRefused("Waystation has messages in B.REFUSED", () -> delete("out"));
        classic.denied.clear();
        theirs.expectNumbers("B.REFUSED", 0, 3);
    }

    @Test
    void aStoredCopyIsNotTakenForItsTwinInAnotherQueue() throws Exception {
        startClassic(_ -> {});
        String first = "Consumer.A.VirtualTopic.Twins";
        String second = "Consumer.B.VirtualTopic.Twins";
        classic.createQueue(first);
        classic.createQueue(second);
        publish(theirs, "VirtualTopic.Twins", 0, 1);
        classic.denied.addAll(List.of("commit", "read " + second));
        bridge("in", "INBOUND", "Consumer.*.VirtualTopic.Twins");
        BridgeAdmin.await(classic.refusedCommits::get, count -> count > 0);
        admin.control("in", "pause");

        classic.denied.clear();
        classic.denied.add("read " + first);
        admin.control("in", "resume");
        expectNoMoreAfterZero(second);
        classic.denied.clear();
        expectNoMoreAfterZero(first);
    }

    private void expectNoMoreAfterZero(String queue) throws JMSException {
        theirs.send(queue, "1");
        ours.expectNumbers(queue, 0, 2);
    }

    @Test
    void aMessageThatWasSetAsideReturnsToItsOwnQueue() throws Exception {
        startClassic(_ -> {});
        theirs.send("C.IN", theirs.session.createObjectMessage(new File("in")));
        bridge("in", "INBOUND", ">");
        ours.send("D.OUT", ours.session.createObjectMessage(new File("out")));
        admin.await("in", "setAside", 1);
        admin.control("in", "pause");
        bridge("out", "OUTBOUND", "D.>");
        admin.await("out", "setAside", 1);
        assertContains("C.IN", aside("in"));
        admin.control("in", "retry");

        allowClasses("java.io.File");
        try {
            admin.control("out", "retry");
            awaitQueue("out", "D.OUT", "moved", 1);
            admin.await("out", "setAside", 0);
            delete("out");
            assertEquals(1, admin.control("in", "resume").path("bridge").path("retries").asInt());
            assertInstanceOf(ObjectMessage.class, ours.receive("C.IN"));
            assertInstanceOf(ObjectMessage.class, ours.receive("D.OUT"));
            assertEquals(2, admin.await("in", "setAside", 0).path("queues").asInt());
        } finally {
            allowClasses("");
        }
    }

    @Test
    void queuesThatCannotBeListedAreUnknown() throws Exception {
        startClassic(service -> service.setAdvisorySupport(false));
        expectUnknown(bridge("silent", "INBOUND", "E.>"), "it sends no advisories");
        try (VendorProcess artemis = new VendorProcess(Vendor.ARTEMIS)) {
            admin.register(artemis);
            expectUnknown(
                    admin.create("other", "artemis", "INBOUND", Map.of("destination", "F.>")),
                    "only ActiveMQ Classic");
        }
    }

    private void expectUnknown(JsonNode status, String cause) {
        String name = status.at("/bridge/name").asText();
        assertEquals("BLOCKED", status.path("state").asText());
        assertEquals(-1, status.path("queues").asInt());
        assertEquals(-1, status.path("depth").asInt());
        assertRefused(cause, () -> admin.api().get("/bridges/" + name + "/queues"));
        assertRefused(cause, () -> delete(name));
    }

    @Test
    void finishingIsRefusedWhileAnythingRemainsOrIsUnknown() throws Exception {
        startClassic(_ -> {});
        theirs.send("G.HELD", "held");
        try (Connection consumer = classic.factory().createConnection()) {
            consumer.setClientID("shop");
            consumer.start();
            Session session = consumer.createSession(false, Session.CLIENT_ACKNOWLEDGE);
            Message held =
                    Application.receive(session.createConsumer(session.createQueue("G.HELD")));
            session.createDurableSubscriber(session.createTopic("PRICES"), "prices").close();
            session.createConsumer(session.createTopic("*"));
            publish(theirs, "NEWS", 0, 1);
            bridge("all", "INBOUND", ">");
            topicBridge("prices", "INBOUND", "PRICES");
            assertRefused("old has messages in G.HELD", () -> delete("all"));
            assertRefused("durable subscriptions to PRICES,", () -> delete("all"));
            assertRefused("durable subscriptions to PRICES,", () -> delete("prices"));

            held.acknowledge();
            session.unsubscribe("prices");
            classic.denied.add("read PRICES");
            assertRefused("subscriptions at old are unknown", () -> delete("all"));
            classic.denied.clear();
            delete("all");
            delete("prices");
        }
        bridge("one", "INBOUND", "G.HELD");
        theirs.close();
        classic.close();
        assertRefused("What remains at old is unknown", () -> delete("one"));
    }

    @Test
    void aQueueWhoseNameWaystationRefusesPreventsTheDeletion() throws Exception {
        startClassic(_ -> {});
        theirs.send("H.\tTAB", "stays");
        assertContains("H.?TAB", bridge("in", "INBOUND", "H.>").path("problem").asText());
        assertRefused("old has messages in H.", () -> delete("in"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOfflineSubscriptionIsFoundAfterARestart(boolean staysActive) throws Exception {
        startClassic(service -> service.setKeepDurableSubsActive(staysActive));
        try (Connection consumer = classic.factory().createConnection()) {
            consumer.setClientID("shop");
            Session session = consumer.createSession(false, Session.CLIENT_ACKNOWLEDGE);
            publish(theirs, "RATES.EU", 0, 1);
            session.createDurableSubscriber(session.createTopic("RATES.>"), "rates").close();
            session.createDurableSubscriber(session.createTopic("STOCK"), "stock").close();
        }
        publish(theirs, "RATES.EU", 0, 3);
        publish(theirs, "STOCK", 0, 3);
        bridge("all", "INBOUND", ">");
        assertRefused("durable subscriptions to RATES.EU, STOCK,", () -> delete("all"));
        deleteAllBridges();
        restartClassic(service -> service.setKeepDurableSubsActive(staysActive));
        bridge("all", "INBOUND", ">");
        assertRefused("durable subscriptions to RATES.EU, STOCK,", () -> delete("all"));
    }

    @Test
    void goingBackWaitsForTheBacklogOfADurableSubscription() throws Exception {
        startClassic(_ -> {});
        try (Connection consumer = factory.createConnection()) {
            consumer.setClientID("shop");
            Session session = consumer.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageConsumer subscriber =
                    session.createDurableSubscriber(session.createTopic("QUOTES"), "quotes");
            publish(ours, "QUOTES", 0, 1);
            bridge("back", "OUTBOUND", ">");
            admin.await("back", "depth", 0);
            assertRefused("subscriptions to QUOTES hold messages", () -> delete("back"));
            consumer.start();
            Application.receive(subscriber);
        }
        delete("back");
    }
}
