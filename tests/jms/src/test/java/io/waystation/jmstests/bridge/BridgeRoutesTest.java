package io.waystation.jmstests.bridge;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drill.cluster.ClusterPlan;

import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.TextMessage;

/** Tests that a message is routed once, although both brokers have the route. */
@Tag("full")
@Tag("migration")
final class BridgeRoutesTest extends ClassicFixture {
    private void route(String name, String mode, String from, String to) {
        admin.api()
                .put("/jms/routes/" + name, Map.of("from", from, "to", List.of(to), "mode", mode));
    }

    @Test
    void aVirtualTopicDeliversOnceWhereverItsPublishersAre() throws Exception {
        startClassic(_ -> {});
        String topic = "VirtualTopic.Both";
        String moved = "Consumer.Moved." + topic;
        String added = "Consumer.Added." + topic;
        classic.createQueue(moved);
        admin.api().put("/jms/queues/" + added, Map.of());
        MessageConsumer here = ours.session.createConsumer(ours.session.createTopic(topic));
        MessageConsumer there = theirs.session.createConsumer(theirs.session.createTopic(topic));
        topicBridge("in", "INBOUND", topic);
        topicBridge("out", "OUTBOUND", topic);

        // Without its queue in Waystation, only the copies at Classic exist.
        publish(ours, topic, 0, 5);
        admin.await("out", "moved", 5);
        publish(theirs, topic, 5, 10);
        admin.await("in", "problem", "old copies the bridged messages to " + moved + ".*");
        bridge("queues", "INBOUND", "Consumer.>");
        ours.expectNumbers(moved, 0, 10);

        publish(theirs, topic, 10, 15);
        ours.expectNumbers(moved, 10, 15);
        ours.expectNumbers(added, 0, 15);
        publish(ours, topic, 15, 20);
        for (int i = 0; i < 20; i++) {
            for (MessageConsumer subscriber : List.of(here, there)) {
                assertEquals("" + i, ((TextMessage) Application.receive(subscriber)).getText());
            }
        }
        for (String queue : List.of(moved, added)) {
            ours.expectNumbers(queue, 15, 20);
            expectNoMore(theirs, queue, ours);
        }
    }

    @Test
    void anApplicationsOwnMessageIsNotTakenForACopy() throws Exception {
        startClassic(_ -> {});
        String topic = "VirtualTopic.Relayed";
        String queue = "Consumer.A." + topic;
        classic.createQueue(queue);
        bridge("queues", "INBOUND", "Consumer.>");
        awaitQueue("queues", queue, "depth", 0);
        topicBridge("out", "OUTBOUND", topic);
        MessageConsumer relay = theirs.session.createConsumer(theirs.session.createTopic(topic));
        publish(ours, topic, 0, 1);
        theirs.send(queue, Application.receive(relay));
        theirs.send(queue, "1");
        assertEquals("0", ours.text(queue));
        ours.expectNumbers(queue, 0, 2);
    }

    @Test
    void aVirtualTopicGoesBackAndForthWithEachMessageOnce() throws Exception {
        startClassic(_ -> {});
        String topic = "VirtualTopic.Back";
        String queue = "Consumer.A." + topic;
        classic.createQueue(queue);
        admin.api().put("/jms/queues/" + queue, Map.of());
        publish(ours, topic, 0, 5);
        topicBridge("topic", "OUTBOUND", topic);
        bridge("out", "OUTBOUND", "Consumer.*." + topic);
        awaitQueue("out", queue, "moved", 5);
        publish(ours, topic, 5, 10);
        awaitQueue("out", queue, "moved", 10);

        admin.control("out", "pause");
        bridge("in", "INBOUND", "Consumer.*." + topic);
        ours.expectNumbers(queue, 0, 10);
        expectNoMore(theirs, queue, ours);
    }

    @Test
    void aCompositeQueueMovesAndGoesBackWithEachCopyOnce() throws Exception {
        startClassic(ClassicBroker.copying("C.ORDERS", "C.AUDIT"));
        route("old.audit", "copy", "queue://C.ORDERS", "queue://C.AUDIT");
        route("new", "copy", "queue://C.ORDERS", "queue://C.NEW");
        theirs.sendNumbers("C.ORDERS", 0, 10);
        bridge("in", "INBOUND", "C.>");
        admin.await("in", "moved", 20);
        ours.sendNumbers("C.ORDERS", 10, 20);
        delete("in");
        for (String queue : List.of("C.ORDERS", "C.AUDIT", "C.NEW")) {
            assertEquals(20, admin.depth(queue), queue);
        }

        bridge("out", "OUTBOUND", "C.>");
        admin.await("out", "moved", 60);
        for (String queue : List.of("C.AUDIT", "C.NEW", "C.ORDERS")) {
            theirs.expectNumbers(queue, 0, 20);
            expectNoMore(ours, queue, theirs);
        }
    }

    @Test
    void aCopyGoesBackIfItsOriginalWasConsumed() throws Exception {
        startClassic(ClassicBroker.copying("D.ORDERS", "D.AUDIT"));
        route("activemq.audit", "copy", "queue://D.ORDERS", "queue://D.AUDIT");
        ours.sendNumbers("D.ORDERS", 0, 5);
        admin.api().post("/jms/queues/D.ORDERS/purge", Map.of("acceptLoss", true));
        bridge("out", "OUTBOUND", "D.>");
        theirs.expectNumbers("D.AUDIT", 0, 5);
        ours.sendNumbers("D.ORDERS", 5, 10);
        theirs.expectNumbers("D.AUDIT", 5, 10);
        expectNoMore(ours, "D.AUDIT", theirs);
    }

    @Test
    void aRouteThatForwardsAppliesToBridgedMessages() throws Exception {
        startClassic(_ -> {});
        route("alias", "forward", "queue://E.OLD", "queue://E.NEW");
        classic.createQueue("E.NEW");
        theirs.sendNumbers("E.OLD", 0, 3);
        bridge("in", "INBOUND", "E.>");
        ours.expectNumbers("E.NEW", 0, 3);
    }

    @Test
    void aRouteThatOnlyWaystationHasCopiesBridgedMessages() throws Exception {
        startClassic(_ -> {});
        route("audit", "copy", "queue://F.ORDERS", "queue://F.AUDIT");
        classic.createQueue("F.AUDIT");
        theirs.sendNumbers("F.ORDERS", 0, 10);
        bridge("in", "INBOUND", "F.>");
        admin.await("in", "moved", 10);
        assertEquals(10, admin.depth("F.AUDIT"));
    }

    @Test
    void aCopyGoesBackIfClassicsRouteIsNarrower() throws Exception {
        startClassic(ClassicBroker.copying("G.ORDERS", "G.AUDIT", "large"));
        route("audit", "copy", "queue://G.ORDERS", "queue://G.AUDIT");
        Message large = ours.session.createTextMessage("large");
        large.setBooleanProperty("large", true);
        ours.send("G.ORDERS", large);
        ours.sendNumbers("G.ORDERS", 0, 10);
        bridge("out", "OUTBOUND", "G.>");
        admin.await("out", "moved", 22);
        assertEquals(12, classic.depth("G.AUDIT"));
    }

    @Test
    void copiesCrossIfClassicLacksTheDefaultVirtualTopics() throws Exception {
        startClassic(service -> service.setUseVirtualTopics(false));
        String topic = "VirtualTopic.Lacking";
        String queue = "Consumer.A." + topic;
        classic.createQueue(queue);
        admin.api().put("/jms/queues/" + queue, Map.of());
        topicBridge("topic", "OUTBOUND", topic);
        bridge("out", "OUTBOUND", queue);
        publish(ours, topic, 0, 10);
        admin.await("out", "moved", 10);
        assertEquals(10, classic.depth(queue));
        delete("topic");
        delete("out");

        // An import would have saved the default too.
        route("activemq.H", "copy", "queue://H.ORDERS", "queue://H.AUDIT");
        topicBridge("topic", "INBOUND", topic);
        publish(theirs, topic, 10, 20);
        admin.await("topic", "moved", 10);
        assertEquals(10, admin.depth(queue));
    }

    @Test
    void aCopyOfAnotherClustersMessageIsKept(@TempDir Path directory) throws Exception {
        startClassic(_ -> {});
        String topic = "VirtualTopic.Shared";
        String queue = "Consumer.A." + topic;
        admin.api().put("/jms/topics/" + topic, Map.of());
        bridge("in", "INBOUND", queue);
        BridgeFixture other = new BridgeFixture() {};
        try {
            other.startCluster(WARM, 1, ClusterPlan.SINGLE, directory, Map.of("*", "PUB|SUB"));
            addClassicTo(other.admin);
            try (Application publisher = other.connect()) {
                // The messages then have higher numbers than the queue in this cluster.
                publisher.sendNumbers("BUSY", 0, 5_000);
                other.admin.create(
                        "out", "old", "OUTBOUND", Map.of("destination", topic, "kind", "TOPIC"));
                publish(publisher, topic, 0, 10);
                admin.await("in", "moved", 10);
            }
        } finally {
            other.stop();
        }
        assertEquals(10, admin.depth(queue));
    }

    @Test
    void copiesGoBackIfClassicMakesThemOnlyForConnectedConsumers() throws Exception {
        VirtualTopic selective = new VirtualTopic();
        selective.setName("Aware.>");
        selective.setSelectorAware(true);
        startClassic(ClassicBroker.routing(selective));
        route(
                "activemq.Aware-selectorAware",
                "copy",
                "topic://Aware.>",
                "queue://Consumer.*.{name}");
        String queue = "Consumer.A.Aware.News";
        classic.createQueue(queue);
        admin.api().put("/jms/queues/" + queue, Map.of());
        topicBridge("topic", "OUTBOUND", "Aware.News");
        bridge("out", "OUTBOUND", queue);
        publish(ours, "Aware.News", 0, 10);
        admin.await("out", "moved", 10);
        assertEquals(10, classic.depth(queue));
    }

    @Test
    void aReversalKeepsTheCopyThatWasPreferredToClassics() throws Exception {
        startClassic(ClassicBroker.copying("I.ORDERS", "I.AUDIT"));
        route("old.audit", "copy", "queue://I.ORDERS", "queue://I.AUDIT");
        bridge("in", "INBOUND", "I.AUDIT");
        bridge("orders", "OUTBOUND", "I.ORDERS");
        ours.sendNumbers("I.ORDERS", 0, 10);
        admin.await("in", "moved", 10);
        delete("in");
        bridge("out", "OUTBOUND", "I.AUDIT");
        admin.await("out", "moved", 10);
        assertEquals(10, classic.depth("I.AUDIT"));
    }

    @Test
    void aRouteThatWidensASharedOneCopiesInBothDirections() throws Exception {
        startClassic(ClassicBroker.copying("J.ORDERS", "J.AUDIT", "FALSE"));
        route("old.audit", "copy", "queue://J.ORDERS", "queue://J.AUDIT");
        route("wider", "copy", "queue://J.ORDERS", "queue://J.AUDIT");
        classic.createQueue("J.AUDIT");
        theirs.sendNumbers("J.ORDERS", 0, 10);
        bridge("in", "INBOUND", "J.>");
        admin.await("in", "moved", 10);
        delete("in");
        bridge("out", "OUTBOUND", "J.>");
        admin.await("out", "depth", 0);
        assertEquals(10, classic.depth("J.AUDIT"));
    }
}
