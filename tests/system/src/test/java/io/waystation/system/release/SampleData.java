package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.client.Message;
import io.waystation.client.PopConsumer;
import io.waystation.client.PopOptions;
import io.waystation.client.PoppedMessage;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.StartFrom;
import io.waystation.client.TransactionListener;
import io.waystation.client.TransactionOutcome;
import io.waystation.client.TransactionalProducer;
import io.waystation.client.Waystation;
import io.waystation.system.drill.MasterRoutes;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.Assumptions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Test data that is written under one release and verified under another: messages, a consumer
 * offset, scheduled messages, a half message and POP receipts. Verification consumes the data.
 *
 * @param name the prefix of all topic and consumer group names
 * @param messages all fields of the ordinary messages, as read back from the release that wrote
 *     them
 * @param dueMs the time at which the earlier scheduled message is due and the POP receipts expire
 * @param recallHandle the recall handle of a scheduled message that is due decades from now
 */
record SampleData(String name, List<String> messages, long dueMs, String recallHandle) {

    private static final int MESSAGES = 12;
    private static final int BATCH = 32;
    private static final long COMMITTED_OFFSET = 1;

    static SampleData write(Waystation client, String name, Duration delay) {
        MasterRoutes.await(client, 1);
        for (String topic : List.of("Orders", "Timers", "Payments", "Jobs")) {
            client.admin().putTopic(new TopicConfig(name + topic, 2, 2, 6, false));
            Deployment.eventually()
                    .untilAsserted(() ->
                            assertFalse(client.puller("Reader").queues(name + topic).isEmpty()));
        }
        try (Producer producer = client.producer(options("Writer"))) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(
                        Message.of(name + "Orders", "订单 " + i)
                                .withTag("tag" + i % 2)
                                .withKey("key" + i)
                                .withProperty("region", "süd"));
            }
            Deployment.eventually().until(() -> bodies(client, name + "Orders").size() == MESSAGES);
            client.puller(name + "Billing")
                    .commit(read(client, name + "Orders").getFirst().queue(), COMMITTED_OFFSET);
            try (TransactionalProducer payments =
                    payments(client, name, TransactionOutcome.UNKNOWN)) {
                payments.send(Message.of(name + "Payments", "half"));
            }
            try (PopConsumer jobs = jobs(client, name, delay)) {
                producer.send(Message.of(name + "Jobs", "open").withOrderingKey("one"));
                pop(jobs);
                producer.send(Message.of(name + "Jobs", "done").withOrderingKey("one"));
                jobs.acknowledge(pop(jobs));
            }
            long dueMs = System.currentTimeMillis() + delay.toMillis();
            producer.send(Message.of(name + "Timers", "near").withDeliveryTime(dueMs));
            String handle =
                    producer.send(
                                    Message.of(name + "Timers", "far")
                                            .withDeliveryTime(
                                                    dueMs + Duration.ofDays(20_000).toMillis()))
                            .recallHandle();
            return new SampleData(
                    name, describe(client, name), dueMs, Objects.requireNonNull(handle));
        }
    }

    void verify(Waystation client) {
        Deployment.eventually()
                .untilAsserted(() -> {
                    assertEquals(messages, describe(client, name));
                    assertEquals(
                            "订单 7",
                            client.admin()
                                    .messagesByKey(name + "Orders", "key7", BATCH)
                                    .getFirst()
                                    .text());
                    assertEquals(
                            OptionalLong.of(COMMITTED_OFFSET),
                            client.puller(name + "Billing")
                                    .committed(read(client, name + "Orders").getFirst().queue()));
                    assertEquals(Set.of(), bodies(client, name + "Payments"));
                });
        Assumptions.assumingThat(becomesDue(), () -> verifyDeliveries(client));
        try (Producer producer = client.producer(options("Writer"))) {
            producer.recall(recallHandle);
            producer.send(Message.of(name + "Orders", "appended"));
        }
        Deployment.eventually().until(() -> bodies(client, name + "Orders").contains("appended"));
    }

    /**
     * Returns false if this machine's clock is so far behind the recorded due time that the
     * messages would not become due within the timeout.
     */
    boolean becomesDue() {
        return dueMs - System.currentTimeMillis() < Deployment.TIMEOUT.toMillis() / 2;
    }

    private void verifyDeliveries(Waystation client) {
        try (TransactionalProducer _ = payments(client, name, TransactionOutcome.COMMIT);
                PopConsumer jobs = jobs(client, name, Duration.ofHours(1))) {
            Deployment.eventually()
                    .untilAsserted(() -> {
                        assertEquals(Set.of("near"), bodies(client, name + "Timers"));
                        assertEquals(Set.of("half"), bodies(client, name + "Payments"));
                    });
            List<PoppedMessage> again = pop(jobs);
            assertEquals(List.of("open"), again.stream().map(job -> job.message().text()).toList());
            jobs.acknowledge(again);
            assertEquals(List.of(), jobs.pop(BATCH, 0));
        }
    }

    private static List<PoppedMessage> pop(PopConsumer jobs) {
        return Deployment.eventually().until(() -> jobs.pop(BATCH, 0), popped -> !popped.isEmpty());
    }

    private static ProducerOptions options(String group) {
        return ProducerOptions.group(group).timeoutMs((int) Deployment.TIMEOUT.toMillis());
    }

    private static PopConsumer jobs(Waystation client, String name, Duration invisible) {
        return client.popConsumer(
                PopOptions.group(name + "Workers")
                        .subscribe(name + "Jobs")
                        .startFrom(StartFrom.earliest())
                        .invisibleMs((int) invisible.toMillis()));
    }

    private static TransactionalProducer payments(
            Waystation client, String name, TransactionOutcome outcome) {
        return client.transactionalProducer(
                options(name + "Payers"),
                new TransactionListener() {
                    @Override
                    public TransactionOutcome execute(Message message, String id) {
                        return outcome;
                    }

                    @Override
                    public TransactionOutcome check(ReceivedMessage message) {
                        return outcome;
                    }
                });
    }

    private static List<String> describe(Waystation client, String name) {
        return read(client, name + "Orders").stream()
                .map(each ->
                        Arrays.asList(
                                        each.queue().brokerName(),
                                        each.queue().queueId(),
                                        each.offset(),
                                        each.id(),
                                        each.brokerMessageId(),
                                        each.bornAtMs(),
                                        each.storedAtMs(),
                                        each.tag(),
                                        each.keys(),
                                        each.property("region"),
                                        each.text())
                                .toString())
                .toList();
    }

    private static Set<String> bodies(Waystation client, String topic) {
        return read(client, topic).stream().map(ReceivedMessage::text).collect(Collectors.toSet());
    }

    /** Returns all messages of a topic, sorted by their bodies. */
    static List<ReceivedMessage> read(Waystation client, String topic) {
        Puller puller = client.puller("Reader");
        List<ReceivedMessage> found = new ArrayList<>();
        for (MessageQueue queue : puller.queues(topic)) {
            long end = puller.maxOffset(queue);
            long offset = puller.minOffset(queue);
            while (offset < end) {
                PullResult result = puller.pull(queue, offset, "*", BATCH, 0);
                found.addAll(result.messages());
                offset = result.nextOffset();
            }
        }
        found.sort(Comparator.comparing(ReceivedMessage::text));
        return found;
    }
}
