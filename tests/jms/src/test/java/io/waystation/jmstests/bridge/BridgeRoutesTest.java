package io.waystation.jmstests.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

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
        route("audit", "copy", "queue://C.ORDERS", "queue://C.AUDIT");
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
}
