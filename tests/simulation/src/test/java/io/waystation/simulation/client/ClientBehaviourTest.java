package io.waystation.simulation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.PollingConsumer;
import io.waystation.client.PopConsumer;
import io.waystation.client.PopOptions;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.SendReceipt;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What applications rely on with default options, on three nodes with two broker groups. */
@Execution(ExecutionMode.CONCURRENT)
final class ClientBehaviourTest {
    /** Held by a test that changes the master, or needs it to stay. */
    private static final String MASTER = "ClientBehaviourTest.master";

    private static EmbeddedCluster cluster;
    private static Waystation client;
    private static Producer producer;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of());
        cluster.detectFailuresSlowly();
        cluster.admin().post("/broker-groups/g2/create", Map.of());
        client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
        cluster.await("both masters", () -> client.admin().cluster().masters().size() == 2);
        producer =
                client.producer(
                        ProducerOptions.group("shop").timeoutMs(60_000).attemptTimeoutMs(20_000));
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void aConsumerGetsEverythingIfTheFirstSendCreatesItsTopic() throws Exception {
        Set<String> pushed = consume("created");
        Set<String> polled = ConcurrentHashMap.newKeySet();
        PollingConsumer polling =
                client.pollingConsumer(
                        ConsumerOptions.group("polling").subscribe("created", "*"),
                        (_, _, _) -> {});

        Set<String> sent = send("created", 0, 20);

        cluster.await("all messages", () -> pushed.equals(sent));
        cluster.await(
                "all polled messages",
                () -> {
                    polling.poll(100).forEach(message -> polled.add(message.text()));
                    return polled.equals(sent);
                });
    }

    @Test
    void aConsumerSkipsOlderMessagesButNoneOfANewBrokerGroup() throws Exception {
        createTopic("grown", "g1");
        Set<String> old = send("grown", 0, 5);
        // This client learns of the new group only after the messages have been sent there.
        try (Waystation late = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            Set<String> received = ConcurrentHashMap.newKeySet();
            PollingConsumer consumer =
                    late.pollingConsumer(
                            ConsumerOptions.group("late").subscribe("grown", "*"), (_, _, _) -> {});
            createTopic("grown", "g2");
            Set<String> sent = send("grown", 5, 45);

            cluster.await(
                    "all later messages",
                    () -> {
                        consumer.poll(100).forEach(message -> received.add(message.text()));
                        return received.containsAll(sent);
                    });
            assertFalse(received.stream().anyMatch(old::contains), received::toString);
        }
    }

    @Test
    @ResourceLock(MASTER)
    void aCreatedGroupStartsAtItsCreationUnlessItsConsumerChooses() throws Exception {
        createTopic("aged", "g1");
        // POP reads a queue from its start anyway, unless it has lost a part of its messages.
        try (RawClient raw = new RawClient(masterOf("g1"), 60_000)) {
            for (int queue = 0; queue < 4; queue++) {
                assertEquals(0, raw.sendToQueue("aged", queue, "purged").code());
            }
        }
        Object positions = cluster.admin().get("/topics/aged/purge").path("positions");
        send("aged", 4, 8);
        long lastSendMs = System.currentTimeMillis();
        cluster.await("the next millisecond", () -> System.currentTimeMillis() > lastSendMs);
        cluster.admin().post("/topics/aged/purge", Map.of("positions", positions));
        for (String group : List.of("aged-readers", "aged-pop", "aged-latest")) {
            cluster.admin().post("/groups", Map.of("name", group));
        }
        Set<String> expected = new HashSet<>(send("aged", 8, 16));

        try (PopConsumer pop = client.popConsumer(PopOptions.group("aged-pop").subscribe("aged"))) {
            Set<String> popped = new HashSet<>();
            cluster.await(
                    "the popped messages",
                    () -> {
                        pop.pop(32, 100).forEach(each -> popped.add(each.message().text()));
                        return popped.equals(expected);
                    });
        }
        Set<String> pushed = consume("aged");
        Set<String> latest = ConcurrentHashMap.newKeySet();
        client.consumer(
                ConsumerOptions.group("aged-latest")
                        .subscribe("aged")
                        .startFrom(StartFrom.latest()),
                message -> latest.add(message.text()));
        Set<String> later = send("aged", 16, 24);
        expected.addAll(later);

        cluster.await("all since the creation", () -> pushed.equals(expected));
        cluster.await("only the later ones", () -> latest.equals(later));
    }

    @Test
    void aTimerIsCancelledByAMessageThatNamesIt() throws Exception {
        createTopic("withdrawn", "g1");
        Set<String> received = consume("withdrawn");
        long dueMs = System.currentTimeMillis() + 3_600_000;
        for (String prefix : List.of("", "withdrawn+")) {
            String id =
                    producer.send(Message.of("withdrawn", "cancelled").withDeliveryTime(dueMs))
                            .id();
            producer.send(
                    Message.of("withdrawn", "marker")
                            .withDeliveryTime(dueMs + 300)
                            .withProperty("TIMER_DEL_UNIQKEY", prefix + id));
        }
        producer.send(Message.of("withdrawn", "kept").withDeliveryTime(dueMs));
        producer.send(
                Message.of("withdrawn", "too late")
                        .withDeliveryTime(1)
                        .withProperty("TIMER_DEL_UNIQKEY", "gone"));
        producer.send(
                Message.of("withdrawn", "plain").withProperty("TIMER_DEL_UNIQKEY", "no timer"));

        cluster.await("the plain message", () -> received.contains("plain"));
        assertEquals(
                1, cluster.admin().get("/topics/withdrawn/scheduled").path("messages").asInt());
        assertEquals(1, client.admin().topicCount("withdrawn").messages());
    }

    /** A delay level gives each attempt its own delivery time. */
    @Test
    @ResourceLock(MASTER)
    void aRecallEndsTheCopiesOfARetryInEveryBrokerGroup() throws Exception {
        createTopic("reminders", "g1");
        createTopic("reminders", "g2");
        Set<String> own = new HashSet<>();
        Set<String> reused = new HashSet<>();
        for (String group : List.of("g1", "g1", "g2")) {
            long previousMs = System.currentTimeMillis();
            cluster.await("the next millisecond", () -> System.currentTimeMillis() > previousMs);
            try (RawClient raw = new RawClient(masterOf(group), 60_000)) {
                own.add(
                        raw.sendAsOwnClient("reminders", "m", "UNIQ_KEY\1own\2DELAY\00118")
                                .requiredText("recallHandle"));
                reused.add(
                        raw.send("reminders", "m", "UNIQ_KEY\1reused\2DELAY\00118")
                                .requiredText("recallHandle"));
            }
        }

        producer.recall(own.iterator().next());
        assertEquals(
                3, cluster.admin().get("/topics/reminders/scheduled").path("messages").asInt());
        producer.recall(reused.iterator().next());
        assertEquals(
                2, cluster.admin().get("/topics/reminders/scheduled").path("messages").asInt());
    }

    @Test
    void aPropertyWithoutEffectRaisesAdviceThatNamesTheProducer() throws Exception {
        producer.send(Message.of("urgent", "a").withProperty("_SYS_MSG_PRIORITY_", "9"));

        cluster.await(
                "the alarm",
                () ->
                        cluster.admin()
                                .get("/alarms")
                                .toString()
                                .contains(
                                        "The property _SYS_MSG_PRIORITY_ has no effect on the"
                                            + " messages that the producer group shop at 127.0.0.1"
                                            + " sends to the topic urgent."));
    }

    @Test
    @ResourceLock(MASTER)
    void withoutAWindowOnlyAnOwnKeyWithEqualContentMakesARepeat() throws Exception {
        createTopic("invoices", "g1");
        createTopic("invoices", "g2");
        Message plain = Message.of("invoices", "a");
        Message keyed = plain.withDeduplicationKey("4711");
        Message copied = plain.withProperty("DEDUPLICATION_KEY", "4711");
        Message overwritten = keyed.withProperty("DEDUPLICATION_KEY", "copied");

        for (Message each : List.of(keyed, keyed.withTag("t"), copied, overwritten, overwritten)) {
            assertFalse(producer.send(each).isRepeat());
        }
        for (int i = 0; i < 8; i++) {
            assertTrue(producer.send(keyed.withProperty("traceparent", "span" + i)).isRepeat());
        }
        assertEquals(5, client.admin().topicCount("invoices").messages());
    }

    @Test
    @ResourceLock(MASTER)
    void aScheduledMessageWithItsOwnKeyIsStoredOnceWhileItWaits() throws Exception {
        createTopic("timers", "g1");
        Message plain = Message.of("timers", "a").withDeduplicationKey("4711");
        Message reminder = plain.withDelayLevel(18);
        assertFalse(producer.send(reminder).isRepeat());
        assertFalse(producer.send(plain.withDelayLevel(17)).isRepeat());
        assertFalse(producer.send(reminder.withTag("t")).isRepeat());
        assertFalse(producer.send(plain).isRepeat());
        assertTrue(producer.send(reminder).isRepeat());

        String master = cluster.master();
        cluster.handOverTo(
                cluster.ids().stream().filter(id -> !id.equals(master)).findFirst().orElseThrow());
        SendReceipt repeat = producer.send(reminder);
        assertTrue(repeat.isRepeat());
        producer.recall(repeat.recallHandle());
        assertEquals(2, cluster.admin().get("/topics/timers/scheduled").path("messages").asInt());
        assertFalse(producer.send(reminder).isRepeat(), "after its recall");

        Set<Long> times = new HashSet<>();
        while (times.size() < 20) {
            long timeMs = System.currentTimeMillis() + 3_600_000;
            assertEquals(
                    !times.add(timeMs), producer.send(plain.withDeliveryTime(timeMs)).isRepeat());
        }
    }

    @Test
    @ResourceLock(MASTER)
    void aDuplicateWindowHoldsUnderANewMaster() throws Exception {
        createTopic("payments", "g1");
        cluster.admin().post("/topics/payments", Map.of("duplicateWindowSeconds", 600));
        cluster.admin().post("/topics/payments/local-first", Map.of("on", false));
        SendReceipt first = producer.send(Message.of("payments", "a").withDeduplicationKey("4711"));
        createTopic("refunds", "g1");
        Message refund = Message.of("refunds", "a").withDeduplicationKey("4711");
        producer.send(refund);

        String master = cluster.master();
        cluster.handOverTo(
                cluster.ids().stream().filter(id -> !id.equals(master)).findFirst().orElseThrow());
        SendReceipt repeat =
                producer.send(Message.of("payments", "b").withDeduplicationKey("4711"));

        assertEquals(
                List.of(first.queue(), first.offset()), List.of(repeat.queue(), repeat.offset()));
        assertEquals(List.of(false, true), List.of(first.isRepeat(), repeat.isRepeat()));
        assertEquals(1, client.admin().topicCount("payments").messages());
        assertTrue(producer.send(refund).isRepeat(), "without a window");
        assertTrue(
                cluster.admin()
                        .get("/topics/payments")
                        .toString()
                        .contains("\"duplicateWindowSeconds\":600"));
    }

    private static void createTopic(String name, String group) throws Exception {
        client.admin().putTopic(new TopicConfig(name, 4, 4, 6, false), Set.of(group));
        cluster.await(
                "the route",
                () ->
                        client.admin().topics().contains(name)
                                && client.puller("routes").queues(name).stream()
                                        .anyMatch(queue -> queue.brokerName().equals(group)));
    }

    /** Waits for it, because the routes can lag behind a hand-over. */
    private static String masterOf(String group) throws Exception {
        AtomicReference<String> master = new AtomicReference<>("");
        cluster.await(
                "the master of " + group,
                () -> {
                    master.set(
                            client.admin()
                                    .cluster()
                                    .brokers()
                                    .get(group)
                                    .addresses()
                                    .getOrDefault(0L, ""));
                    return !master.get().isEmpty();
                });
        return master.get();
    }

    private static Set<String> consume(String topic) {
        Set<String> received = ConcurrentHashMap.newKeySet();
        client.consumer(
                ConsumerOptions.group(topic + "-readers").subscribe(topic, "*"),
                message -> received.add(message.text()));
        return received;
    }

    private static Set<String> send(String topic, int from, int to) {
        Set<String> bodies =
                IntStream.range(from, to).mapToObj(Integer::toString).collect(Collectors.toSet());
        bodies.forEach(body -> producer.send(Message.of(topic, body)));
        return bodies;
    }
}
