package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.Setting;
import io.waystation.management.monitoring.alert.Alarm.Cause;
import io.waystation.management.monitoring.alert.JmsAlarmRules;
import io.waystation.management.monitoring.metrics.JmsLoad;
import io.waystation.management.monitoring.metrics.JmsSample;
import io.waystation.management.monitoring.metrics.JmsSamples;
import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks the JMS metrics and alarms against what the test itself sent and received. */
final class JmsFiguresTest {

    private static final JmsAddress ORDERS = JmsAddress.queue("ORDERS");
    private static final JmsAddress PRICES = JmsAddress.topic("PRICES");

    private final JmsNode node = new JmsNode(1);
    private final ModelClient client = node.connect();
    private final InstantSource clock = () -> Instant.ofEpochMilli(node.clock.wallMs());
    private final JmsSamples samples = new JmsSamples(clock);
    private final JmsAlarmRules rules = new JmsAlarmRules();

    @AutoClose
    private final Monitoring monitoring = new Monitoring("n", () -> true, List::of, clock);

    private int requests;

    JmsFiguresTest() {
        monitoring.watchJms(samples::latest);
    }

    @Test
    void agreesWithAnIndependentCountAcrossFailovers() {
        client.configure(ORDERS, "deliveriesMax", 1L);
        long consumer = client.open(ORDERS);
        SplittableRandom random = new SplittableRandom(7);
        TreeMap<Integer, Long> unacknowledged = new TreeMap<>();
        List<JmsFields> held = new ArrayList<>();
        int sent = 0;
        int dead = 0;
        for (int step = 0; step < 200; step++) {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> {
                    unacknowledged.put(sent, node.clock.wallMs());
                    client.send(
                            stamped(ORDERS, Integer.toString(sent++))
                                    .with(JmsField.PRIORITY, random.nextInt(10)));
                }
                case 3, 4 -> held.addAll(client.receive(consumer, 1));
                case 5, 6 -> {
                    boolean fails = random.nextBoolean();
                    client.call(
                            fails ? JmsOperation.ROLLBACK : JmsOperation.ACKNOWLEDGE,
                            fields(JmsField.DELIVERY_IDS, ids(held)));
                    bodies(held).forEach(body -> unacknowledged.remove(Integer.valueOf(body)));
                    dead += fails ? held.size() : 0;
                    held.clear();
                }
                default -> {
                    node.crash();
                    client.call(JmsOperation.HEARTBEAT, new JmsFields());
                }
            }
            node.advanceTime(200);
            long beforeMs = node.clock.wallMs();
            JmsLoad load = poll().destinations().get("queue ORDERS");
            assertEquals(
                    List.of(
                            (long) unacknowledged.size(),
                            (long) sent,
                            (long) sent - unacknowledged.size(),
                            (long) dead,
                            1L),
                    List.of(
                            load.figures().depth(),
                            load.enqueued(),
                            load.dequeued(),
                            load.deadLettered(),
                            load.figures().consumers()));
            if (unacknowledged.isEmpty()) {
                assertEquals(0, load.figures().oldestAgeMs());
            } else {
                long measuredAtMs =
                        unacknowledged.firstEntry().getValue() + load.figures().oldestAgeMs();
                assertTrue(
                        beforeMs <= measuredAtMs && measuredAtMs <= node.clock.wallMs(),
                        "age at step " + step);
            }
        }
        assertTrue(dead > 0);
        assertEquals(
                dead, metrics().get("dead_letter_messages{destination=\"DLQ\",type=\"queue\"}"));
    }

    @Test
    void agesAMessageWithoutATimestampFromItsArrival() {
        node.advanceTime(4_000);
        client.send(Requests.message(ORDERS, "unstamped"));
        node.advanceTime(5_000);
        client.send(Requests.message(ORDERS, "newer"));
        assertEquals(5, poll().destinations().get("queue ORDERS").figures().oldestAgeMs() / 1_000);
    }

    @Test
    void agesADelayedMessageFromItsDeliveryTimeAndCountsExpiry() {
        long dueMs = node.clock.wallMs() + 10_000;
        client.send(
                stamped(ORDERS, "delayed")
                        .with(JmsField.DELIVERY_TIME, dueMs)
                        .with(JmsField.EXPIRATION, dueMs + 8_000));
        node.advanceTime(5_000);
        assertEquals(0, poll().destinations().get("queue ORDERS").figures().oldestAgeMs());
        node.advanceTime(8_000);
        assertEquals(3, poll().destinations().get("queue ORDERS").figures().oldestAgeMs() / 1_000);
        node.advanceTime(8_000);
        assertEquals(1, poll().destinations().get("queue ORDERS").expired());
    }

    @Test
    void derivesRatesFromTwoSamples() {
        long consumer = client.open(ORDERS);
        JmsSample first = poll();
        assertEquals(-1, first.destinations().get("queue ORDERS").inPerSecond());
        client.send(stamped(ORDERS, "1"), stamped(ORDERS, "2"));
        client.consume(consumer);
        client.send(stamped(ORDERS, "3"));
        node.advanceTime(10_000);
        JmsSample second = poll();
        long elapsedMs = second.timeMs() - first.timeMs();
        assertEquals(3_000.0 / elapsedMs, second.destinations().get("queue ORDERS").inPerSecond());
        assertEquals(2_000.0 / elapsedMs, second.destinations().get("queue ORDERS").outPerSecond());

        // The overview's totals.
        assertEquals(-1, first.rate(JmsLoad::inPerSecond));
        assertEquals(3_000.0 / elapsedMs, second.rate(JmsLoad::inPerSecond));
        assertEquals(1, second.depth());
        assertEquals(-1, JmsSample.UNKNOWN.depth());
    }

    @Test
    void keepsSeriesAndCountsWhenTemporaryQueuesAndSubscribersLeave() {
        client.configure(PRICES, "messagesMax", 0L);
        poll();
        Set<String> series = metrics().keySet();
        for (int round = 1; round <= 3; round++) {
            JmsAddress reply = new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, "reply-" + round);
            client.call(JmsOperation.CREATE_DESTINATION, fields(JmsField.DESTINATION, reply));
            long subscriber = client.open(PRICES);
            client.send(stamped(reply, "x"), stamped(PRICES, "x"));
            if (round == 1) {
                poll();
                assertEquals(series, metrics().keySet());
                assertEquals(
                        1, metrics().get("depth_messages{destination=\"\",type=\"temporary\"}"));
            }
            client.call(JmsOperation.DELETE_DESTINATION, fields(JmsField.DESTINATION, reply));
            client.call(JmsOperation.CLOSE_CONSUMER, fields(JmsField.CONSUMER, subscriber));
            assertEquals(round, poll().temporary().enqueued());
            assertEquals(
                    round, metrics().get("enqueued_total{destination=\"PRICES\",type=\"topic\"}"));
            assertEquals(series, metrics().keySet());
            node.crash();
            poll();
        }
    }

    @Test
    void countsWhatIsPublishedToATopicWhoeverReceivesIt() {
        client.open(Requests.vendor(JmsAddress.queue("Consumer.A.VirtualTopic.X")));
        client.open(Requests.vendor(JmsAddress.queue("Consumer.B.VirtualTopic.X")));
        client.open(Requests.vendor(JmsAddress.topic("WILD.>")));
        client.open(Requests.vendor(JmsAddress.topic("LEFT,RIGHT")));
        for (String name : List.of("VirtualTopic.X", "WILD.A", "LEFT", "RIGHT", "UNHEARD")) {
            JmsAddress topic = JmsAddress.topic(name);
            client.send(stamped(topic, "1"), stamped(topic, "2"));
            assertCounts(topic, 2, 2);
        }
        assertCounts(JmsAddress.queue("Consumer.A.VirtualTopic.X"), 2, 0);
        assertCounts(JmsAddress.topic("WILD.>"), 2, 0);
        assertCounts(JmsAddress.topic("LEFT,RIGHT"), 4, 0);

        // A message that the topic's own subscription counts is not counted again.
        JmsAddress subscribed = JmsAddress.topic("WILD.A");
        long subscriber = client.open(subscribed);
        client.send(stamped(subscribed, "3"));
        assertCounts(subscribed, 3, 2);
        client.call(JmsOperation.CLOSE_CONSUMER, fields(JmsField.CONSUMER, subscriber));
        assertCounts(subscribed, 3, 3);
    }

    @Test
    void countsATransactedPublicationOnlyWhenItCommits() {
        client.call(
                JmsOperation.SEND,
                Requests.messages(stamped(PRICES, "1")).with(JmsField.TRANSACTION, 1L));
        client.call(JmsOperation.ROLLBACK, fields(JmsField.TRANSACTION, 1L));
        client.call(
                JmsOperation.SEND,
                Requests.messages(stamped(PRICES, "2")).with(JmsField.TRANSACTION, 2L));
        assertCounts(PRICES, 0, 0);
        client.call(JmsOperation.COMMIT, fields(JmsField.TRANSACTION, 2L).with(JmsField.COUNT, 1));
        assertCounts(PRICES, 1, 1);
    }

    private void assertCounts(JmsAddress destination, long enqueued, long dequeued) {
        String subject =
                JmsLoad.subject(destination.isQueue() ? "queue" : "topic", destination.name());
        JmsLoad load = poll().destinations().get(subject);
        assertEquals(
                List.of(enqueued, enqueued, dequeued),
                List.of(
                        client.attribute(destination, "enqueued"),
                        load.enqueued(),
                        load.dequeued()),
                subject);
    }

    @Test
    void reportsUnknownFiguresAsAbsentAndKeepsTheirAlarms() {
        samples.poll(
                () -> false,
                _ -> {
                    throw new AssertionError("a request would make the home group permanent");
                });
        assertEquals(Map.of(), metrics());

        client.send(message(ORDERS, "without a timestamp"));
        poll();
        assertEquals(1, metrics().get("depth_messages{destination=\"ORDERS\",type=\"queue\"}"));
        assertTrue(
                metrics()
                        .containsKey(
                                "oldest_message_age_seconds{destination=\"ORDERS\",type=\"queue\"}"));
        Map<Cause, Long> backlog = Map.of(new Cause("JMS_BACKLOG", "queue ORDERS"), 1L);
        assertEquals(backlog, alarms(Setting.JMS_BACKLOG_MESSAGES, 1));

        node.advanceTime(31_000);
        assertEquals(Map.of("measured", 0.0), metrics(), "a sample that is too old");
        poll();
        samples.poll(
                () -> true,
                _ -> {
                    throw new ManagementException(
                            ManagementException.Reason.FAILED, "The JMS home group has no master");
                });
        assertEquals(Map.of("measured", 0.0), metrics());
        assertEquals(backlog, alarms(Setting.JMS_BACKLOG_MESSAGES, 1));
    }

    @Test
    void separatesReadyHeldAndScheduledMessages() {
        long dueMs = node.clock.wallMs() + 3_600_000;
        for (int i = 0; i < 6; i++) {
            client.send(stamped(ORDERS, "x").with(JmsField.DELIVERY_TIME, i < 3 ? dueMs : null));
        }
        client.receive(client.open(ORDERS), 1);
        node.crash();
        client.call(JmsOperation.HEARTBEAT, new JmsFields());
        poll();

        assertEquals(Map.of("depth", 6.0, "ready", 2.0, "held", 1.0, "scheduled", 3.0), states());
        assertEquals(
                Map.of(new Cause("JMS_BACKLOG", "queue ORDERS"), 3L),
                alarms(Setting.JMS_BACKLOG_MESSAGES, 3));
        assertEquals(Map.of(), alarms(Setting.JMS_BACKLOG_MESSAGES, 4));

        samples.poll(
                () -> true,
                request -> {
                    JmsFields page = client.manage(JmsCommand.MEASURE_DESTINATIONS, request);
                    List<JmsFields> items = page.get(JmsField.ITEMS);
                    items.forEach(item ->
                            item.with(
                                    JmsField.FIGURES,
                                    Arrays.copyOf(item.get(JmsField.FIGURES), 11)));
                    return page.with(JmsField.ITEMS, items);
                });
        assertEquals(Map.of("depth", 6.0), states(), "a master of 1.2.0 does not tell them apart");
    }

    private Map<String, Double> states() {
        String suffix = "_messages{destination=\"ORDERS\",type=\"queue\"}";
        Map<String, Double> states = new TreeMap<>();
        metrics()
                .forEach((name, value) -> {
                    if (name.endsWith(suffix)) {
                        states.put(name.replace(suffix, ""), value);
                    }
                });
        return states;
    }

    @Test
    void aClientMeasuresAPatternInPages() {
        for (int from = 0; from < 1_500; from += 500) {
            client.send(
                    IntStream.range(from, from + 500)
                            .mapToObj(i -> stamped(JmsAddress.queue(i % 2 + ".q" + i), "x"))
                            .toArray(JmsFields[]::new));
        }
        JmsFields request = fields(JmsField.DESTINATION, JmsAddress.queue("1.*"));

        JmsFields first = client.call(JmsOperation.MEASURE, request);
        JmsFields last =
                client.call(
                        JmsOperation.MEASURE,
                        request.with(JmsField.CURSOR, first.get(JmsField.CURSOR)));

        assertEquals(
                IntStream.range(0, 750).mapToObj(i -> "1.q" + (2 * i + 1)).toList(),
                Stream.of(first, last)
                        .flatMap(page -> page.get(JmsField.ITEMS).stream())
                        .map(item -> item.get(JmsField.DESTINATION).name())
                        .toList());
        assertFalse(last.has(JmsField.CURSOR));
    }

    @Test
    void aClientsListOmitsTheQueuesOfBridgesAndNamesThatListOthers() {
        Stream.of("waystation.a.state", "waystation.a.aside", "waystation.gone.aside", "A,B", "A")
                .forEach(name -> client.send(stamped(JmsAddress.queue(name), "x")));

        JmsFields page =
                client.call(
                        JmsOperation.MEASURE, fields(JmsField.DESTINATION, JmsAddress.queue(">")));

        assertEquals(
                List.of("waystation.gone.aside", "A"),
                page.get(JmsField.ITEMS).stream()
                        .map(item -> item.get(JmsField.DESTINATION).name())
                        .toList());
    }

    @Test
    void raisesAgeAndDeadLetterAlarmsAtTheirThresholds() {
        client.manage(
                JmsCommand.PUT_POLICY,
                fields(
                        JmsField.PROPERTIES,
                        Map.of("pattern", "ORDERS", "deadLetterQueue", "DEAD.{name}")));
        client.send(stamped(ORDERS, "x"), stamped(JmsAddress.queue("DEAD.ORDERS"), "x"));
        node.advanceTime(20_000);
        poll();
        Cause dead = new Cause("JMS_DEAD_LETTERS", "queue DEAD.ORDERS");
        assertEquals(Map.of(dead, 1L), alarms(Setting.JMS_AGE_SECONDS, 21));
        assertEquals(
                Map.of(dead, 1L, new Cause("JMS_AGE", "queue ORDERS"), 20L),
                alarms(Setting.JMS_AGE_SECONDS, 20));
        assertEquals(Map.of(), alarms(Setting.JMS_DEAD_LETTERS, 0));
    }

    @Test
    void theDefaultExpiryQueueRaisesNoAlarmForItsMessages() {
        client.send(stamped(ORDERS, "x").with(JmsField.EXPIRATION, node.clock.wallMs() + 1_000));
        node.advanceTime(20_000);
        poll();
        assertEquals(1L, client.attribute(JmsAddress.queue("WAYSTATION.EXPIRED"), "depth"));
        assertEquals(Map.of(), alarms(Setting.JMS_AGE_SECONDS, 1));
    }

    @Test
    void listsTheConsumersOfOneDestination() {
        long exclusive =
                client.open(fields(JmsField.DESTINATION, ORDERS).with(JmsField.EXCLUSIVE, true));
        client.open(ORDERS);
        client.open(PRICES);
        client.send(stamped(ORDERS, "x"));
        client.receive(exclusive, 1);
        node.crash();
        assertEquals(
                List.of(List.of(true, false, 1), List.of(false, true, 0)),
                client
                        .manage(JmsCommand.LIST_CONSUMERS, fields(JmsField.DESTINATION, ORDERS))
                        .get(JmsField.ITEMS)
                        .stream()
                        .map(item ->
                                Stream.of("exclusive", "standby", "unacknowledged")
                                        .map(item.get(JmsField.PROPERTIES)::get)
                                        .toList())
                        .toList());
    }

    @Test
    void boundsSeriesAndAlarmsAndCountsTheRest() {
        checkBounds(1_500);
    }

    @Test
    @Tag("full")
    @Tag("jms")
    void measuresFiftyThousandDestinationsInShortSteps() {
        checkBounds(50_000);
    }

    private void checkBounds(int queues) {
        for (int from = 0; from < queues; from += 500) {
            client.send(
                    IntStream.range(from, from + 500)
                            .mapToObj(i -> stamped(JmsAddress.queue("q" + i), "x"))
                            .toArray(JmsFields[]::new));
        }
        poll();
        Set<Cause> listed = alarms(Setting.JMS_BACKLOG_MESSAGES, 1).keySet();
        String last = "q" + (queues - 1);
        client.send(stamped(JmsAddress.queue(last), "x"));
        node.advanceTime(1_000);
        long logEnd = node.store.status().appliedPosition();
        requests = 0;
        poll();
        assertEquals(
                Math.ceilDiv(queues, 1_000),
                requests,
                "unchanged destinations use none of the read budget");
        assertEquals(logEnd, node.store.status().appliedPosition(), "measuring writes nothing");

        Map<String, Double> metrics = metrics();
        assertEquals(
                500 + 1,
                metrics.keySet().stream().filter(name -> name.startsWith("depth")).count());
        assertEquals(2, metrics.get("depth_messages{destination=\"" + last + "\",type=\"queue\"}"));
        assertEquals(queues - 500, metrics.get("unlisted_destinations"));
        assertEquals(queues + 1 - 501, metrics.get("unlisted_messages"));
        Map<Cause, Long> alarms = alarms(Setting.JMS_BACKLOG_MESSAGES, 1);
        assertEquals(listed, alarms.keySet(), "a listed alarm keeps its place");
        assertEquals(20 + 1, alarms.size());
        assertEquals(queues - 20, alarms.get(new Cause("JMS_MORE", "")));
    }

    private JmsFields stamped(JmsAddress destination, String body) {
        return message(destination, body).with(JmsField.TIMESTAMP, node.clock.wallMs());
    }

    private JmsSample poll() {
        samples.poll(
                () -> true,
                request -> {
                    requests++;
                    return client.manage(JmsCommand.MEASURE_DESTINATIONS, request);
                });
        return samples.latest();
    }

    private Map<Cause, Long> alarms(Setting threshold, long value) {
        return rules.find(
                new KeyValues(1, Map.of(threshold.key(), Long.toString(value)), List.of()),
                samples.latest());
    }

    private Map<String, Double> metrics() {
        return JmsSeries.in(monitoring.scrape());
    }
}
