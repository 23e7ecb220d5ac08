package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.numbered;
import static io.waystation.simulation.jms.Requests.numbers;
import static io.waystation.simulation.jms.Requests.vendor;
import static io.waystation.wire.jms.JmsAddress.queue;
import static io.waystation.wire.jms.JmsAddress.topic;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DELIVERY_TIME;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.PRIORITY;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsOperation.ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.SEND;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.store.Table;
import io.waystation.simulation.embedded.CapturedLogs;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Tests the policies for full and offline subscriptions. */
final class JmsSlowSubscriberTest {
    private static final JmsAddress TOPIC = topic("PRICES");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @Test
    void byDefaultAnAlarmPrecedesTheRefusal() {
        client.putPolicy(">", Map.of("messagesMax", 10L));
        client.open(TOPIC);
        client.call(SEND, numbered(TOPIC, 0, 8));
        node.await(() -> node.alarms().contains("JMS_SLOW_SUBSCRIBER topic PRICES"));
        assertFails(JmsError.FULL, () -> client.call(SEND, numbered(TOPIC, 0, 3)));
    }

    @Test
    void onlyTheHungSubscriberLosesItsOldestMessages() {
        limit(200, "slowSubscriber", "dropOldest");
        long hung = client.open(TOPIC);
        long healthy = client.open(TOPIC);
        for (int sent = 0; sent < 1_000; sent += 100) {
            client.call(SEND, numbered(TOPIC, sent, sent + 100));
            assertEquals(numbers(sent, sent + 100), client.consume(healthy));
        }
        node.await(() -> node.alarms().contains("JMS_MESSAGES_DROPPED topic PRICES"));
        node.crash();

        assertEquals(numbers(800, 1_000), client.consume(hung));
        assertEquals(800, client.figures(TOPIC).dropped());
        assertTrue(node.alarms().contains("JMS_MESSAGES_DROPPED topic PRICES"));
        node.assertEmpty();
    }

    @Test
    void aCrashKeepsTheAlarmOfEveryCommittedLoss() {
        limit(1, "slowDurableSubscriber", "dropOldest");
        JmsAddress other = topic("RATES");
        client.subscribe(TOPIC, "prices");
        client.subscribe(other, "rates");
        client.send(message(TOPIC, "old"), message(other, "old"));
        client.send(message(TOPIC, "new"));
        client.send(message(other, "new"));
        node.crash();

        assertEquals(1, client.figures(other).dropped());
        assertTrue(node.alarms().contains("JMS_MESSAGES_DROPPED topic PRICES"));
        assertTrue(node.alarms().contains("JMS_MESSAGES_DROPPED topic RATES"));
    }

    @Test
    void theStoredAlarmHasTheFigureAndTheTimeOfTheLatestLoss() {
        limit(1, "slowDurableSubscriber", "dropOldest");
        client.subscribe(TOPIC, "early");
        numbers(0, 4).forEach(body -> client.send(message(TOPIC, body)));
        node.advanceTime(1_000);
        node.crash();
        node.advanceTime(1_000);
        assertEquals(List.of(3L), droppedInAlarms());

        node.advanceTime(300_000);
        client.subscribe(TOPIC, "late");
        numbers(0, 2).forEach(body -> client.send(message(TOPIC, body)));
        node.advanceTime(1_000);
        node.crash();
        node.advanceTime(500_000);
        assertEquals(List.of(1L), droppedInAlarms());
    }

    private List<Long> droppedInAlarms() {
        return node.engine.alarms().list().stream()
                .filter(alarm -> alarm.kind().equals("JMS_MESSAGES_DROPPED"))
                .map(ReplicaAlarm::value)
                .toList();
    }

    @Test
    void ageDecidesAndNeitherHeldMessagesNorRollbacksLoseAnything() {
        limit(3, "slowDurableSubscriber", "dropOldest");
        long consumer = client.subscribe(TOPIC, "s");
        client.send(message(TOPIC, "held"));
        long[] held = ids(client.receive(consumer, 1));
        client.send(message(TOPIC, "old"), message(TOPIC, "urgent").with(PRIORITY, 9));
        client.call(SEND, numbered(TOPIC, 0, 3).with(TRANSACTION, 1L));
        client.call(ROLLBACK, fields(TRANSACTION, 1L));
        client.send(message(TOPIC, "new"));
        client.call(ROLLBACK, fields(DELIVERY_IDS, held));

        assertEquals(List.of("urgent", "held", "new"), client.consume(consumer));
        assertFails(JmsError.FULL, () -> client.call(SEND, numbered(TOPIC, 0, 4)));
    }

    @Test
    void aLoweredQuotaIsReachedInSteps() {
        long consumer = client.open(TOPIC);
        client.call(SEND, numbered(TOPIC, 0, 3_000));
        limit(2, "slowSubscriber", "dropOldest");
        client.send(message(TOPIC, "new"));
        node.await(() -> client.figures(TOPIC).depth() == 2);
        assertEquals(List.of("2999", "new"), client.consume(consumer));
    }

    @Test
    void delayedMessagesStayWithinTheSizeLimit() {
        client.putPolicy(">", Map.of("bytesMax", 2_500L, "slowSubscriber", "dropOldest"));
        client.open(TOPIC);
        for (int i = 0; i < 5; i++) {
            client.send(
                    message(TOPIC, "x".repeat(1_000))
                            .with(DELIVERY_TIME, node.clock.wallMs() + 60_000));
        }
        assertEquals(2L, client.attribute(TOPIC, "scheduled"));
    }

    @Test
    void eachSettingCoversOnlyItsKindOfSubscriber() {
        limit(1, "slowSubscriber", "dropOldest");
        client.subscribe(TOPIC, "s");
        client.send(message(TOPIC, "a"), message(queue("Q"), "a"));
        assertFails(JmsError.FULL, () -> client.send(message(TOPIC, "b")));

        limit(1, "slowDurableSubscriber", "dropOldest");
        assertFails(JmsError.FULL, () -> client.send(message(queue("Q"), "b")));
        long virtual = client.open(vendor(queue("Consumer.A.VirtualTopic.T")));
        client.send(message(topic("VirtualTopic.T"), "a"));
        client.send(message(topic("VirtualTopic.T"), "b"));
        assertEquals(List.of("b"), client.consume(virtual));
    }

    @Test
    void onlyTheHungSubscriberIsDisconnected() {
        limit(2, "slowSubscriber", "disconnect");
        ModelClient hung = node.connect();
        hung.listen(hung.open(TOPIC));
        long healthy = client.open(TOPIC);
        for (String body : numbers(0, 5)) {
            client.send(message(TOPIC, body));
            assertEquals(List.of(body), client.consume(healthy));
        }

        node.assertEmpty();
        assertEquals(2, hung.epoch);
        assertEquals(3, client.figures(TOPIC).dropped());
        assertEquals(1, client.figures(TOPIC).evicted());
        assertTrue(node.alarms().contains("JMS_MESSAGES_DROPPED topic PRICES"));
    }

    @Test
    void theLogNamesEachSubscriptionThatSharesAnExpiryAlarm() throws Exception {
        client.close(client.subscribe(TOPIC, "billing"));
        client.close(client.subscribe(TOPIC, "shipping"));
        client.putPolicy(">", Map.of("subscriptionExpiryMs", 5_000L));
        StringBuilder log = new StringBuilder();
        CapturedLogs.within(
                log::append,
                () -> {
                    node.advanceTime(10_000);
                    return null;
                });

        assertEquals(2, client.figures(TOPIC).evicted());
        assertTrue(log.toString().contains("Subscription billing"), log::toString);
        assertTrue(log.toString().contains("Subscription shipping"), log::toString);
        assertTrue(log.toString().contains("waystation undelete jms-subscription"), log::toString);
    }

    @Test
    void anOfflineSubscriptionExpiresAcrossAFailoverAndCanBeUndeleted() {
        client.putPolicy(">", Map.of("subscriptionExpiryMs", 180_000L));
        client.close(client.subscribe(TOPIC, "gone"));
        client.close(client.subscribe(TOPIC, "returns"));
        client.send(message(TOPIC, "a"));
        node.advanceTime(100_000);
        client.close(client.subscribe(TOPIC, "returns"));
        node.crash();
        node.advanceTime(75_000);
        assertEquals(0, client.figures(TOPIC).evicted());
        node.advanceTime(10_000);

        assertEquals(1, client.figures(TOPIC).evicted());
        assertEquals(List.of("JMS_SUBSCRIPTION_EXPIRED topic PRICES"), node.alarms());
        node.crash();
        node.advanceTime(1_000);
        assertEquals(List.of("JMS_SUBSCRIPTION_EXPIRED topic PRICES"), node.alarms());
        JmsFields deleted =
                client.manage(JmsCommand.LIST_DELETED, new JmsFields()).get(ITEMS).getFirst();
        assertEquals("gone", deleted.get(PROPERTIES).get("subscription"));
        client.manage(JmsCommand.UNDELETE, deleted);
        node.advanceTime(5_000);
        assertEquals(List.of("a"), client.consume(client.subscribe(TOPIC, "gone")));
    }

    @Test
    void aClockJumpExpiresNothing() {
        client.putPolicy(">", Map.of("subscriptionExpiryMs", 180_000L));
        client.close(client.subscribe(TOPIC, "s"));
        client.send(message(TOPIC, "a"));
        node.advanceTime(70_000);
        node.clock.jump(86_400_000);
        node.advanceTime(5_000);
        assertEquals(1, client.figures(TOPIC).depth());
    }

    @Test
    void theSettingsNeedAKnownValue() {
        assertFails(
                JmsError.INVALID_REQUEST, () -> limit(1, "slowDurableSubscriber", "disconnect"));

        assertFalse(node.hasRows(Table.POLICY));
    }

    private void limit(long messagesMax, String setting, String choice) {
        client.putPolicy(">", Map.of("messagesMax", messagesMax, setting, choice));
    }
}
