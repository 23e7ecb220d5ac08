package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.system.BrokerTest;
import io.waystation.system.ClientTest;
import io.waystation.system.EachClient;
import io.waystation.system.EachVersion;
import io.waystation.system.OwnServer;
import io.waystation.system.Reading;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.PushOptions.StartFrom;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/**
 * Tests where a consumer group without committed offsets starts consuming. While a queue still has
 * its first message, the group starts at offset 0 regardless of the configured start position, as
 * RocketMQ's client documents. A consumer that starts after its producer therefore misses nothing.
 * The configured position applies once the first message has expired.
 */
@Execution(ExecutionMode.CONCURRENT)
final class ConsumeFromWhereTest {
    private static final int COUNT = 40;

    /** The body of padding messages, which the consumers ignore. */
    private static final String PADDING = "left over";

    /** Tests with topics that still have all their messages. */
    @Nested
    final class Young extends BrokerTest {

        @EachClient
        void everyGroupBeginsAtTheFirstMessage(ClientVersion version) {
            RocketClient client = connect(version);
            Producer producer = client.producer("P-" + group);
            Set<String> old = send(producer, topic, "old");
            Reading.topic(client, topic, COUNT);
            assertAllBeginAtTheFirstMessage(client, producer, old);
        }

        @EachClient
        @OwnServer
        void everyGroupBeginsAtTheFirstMessageAfterKill(ClientVersion version) {
            Set<String> old = send(connect(version).producer("P-" + group), topic, "old");
            killServer();
            RocketClient client = connect(version);
            assertAllBeginAtTheFirstMessage(client, client.producer("P-" + group), old);
        }

        private void assertAllBeginAtTheFirstMessage(
                RocketClient client, Producer producer, Set<String> old) {
            List<Queue<String>> receivers =
                    List.of(
                            start(client, PushOptions.of(group + "-F", topic)),
                            start(client, last(group, topic)),
                            start(client, atTime(group, topic, System.currentTimeMillis())));
            Set<String> all = union(old, send(producer, topic, "new"));
            receivers.forEach(received -> assertReceives(all, received));
        }
    }

    /** Tests with topics whose first messages have expired. */
    @Nested
    @OwnServer
    final class Old extends BrokerTest {
        private static final int FILLER_BYTES = 64 << 10;
        private static final int FILLERS = 80;

        private static final ServerSettings SETTINGS =
                ServerSettings.defaults().withoutConsole().withSmallFiles();

        @Override
        protected ServerSettings settings() {
            return SETTINGS;
        }

        @EachClient
        @Tag("full")
        @Tag("clients")
        void groupsStartAtConfiguredPosition(ClientVersion version) {
            RocketClient client = connect(version);
            Producer producer = client.producer("P-" + group);
            expireFirstMessages(client, producer);
            Set<String> old = send(producer, topic, "old");
            long second = awaitSecondAfterStoreTime(client, old);
            Set<String> later = send(producer, topic, "later");
            assertConfiguredStartPositions(client, producer, List.of(old, later), second);
        }

        @EachClient
        @Tag("full")
        @Tag("clients")
        void groupsStartAtConfiguredPositionAfterKill(ClientVersion version) {
            RocketClient before = connect(version);
            Producer firstProducer = before.producer("P-" + group);
            expireFirstMessages(before, firstProducer);
            Set<String> old = send(firstProducer, topic, "old");
            long second = awaitSecondAfterStoreTime(before, old);
            killServer();

            RocketClient client = connect(version);
            Producer producer = client.producer("P-" + group);
            Set<String> later = send(producer, topic, "later");
            assertConfiguredStartPositions(client, producer, List.of(old, later), second);
        }

        @EachVersion
        @Tag("full")
        @Tag("clients")
        void aGroupThatAnOperatorCreatedStartsAtItsCreation(ClientVersion version) {
            assumeTrue(ServerKind.chosen() == ServerKind.WAYSTATION, "RocketMQ starts at the end");
            RocketClient client = connect(version);
            Producer producer = client.producer("P-" + group);
            expireFirstMessages(client, producer);
            Set<String> old = send(producer, topic, "old");
            awaitSecondAfterStoreTime(client, old);
            for (String name : List.of(group + "-F", group + "-L", group + "-T")) {
                mqadmin(client, "updateSubGroup", "-b", server().brokerAddress(), "-g", name);
            }
            Set<String> kept = send(producer, topic, "kept");
            long second = awaitSecondAfterStoreTime(client, kept);

            Queue<String> fromFirst = start(client, PushOptions.of(group + "-F", topic));
            Queue<String> fromLast = start(client, last(group, topic));
            Queue<String> fromTime = start(client, atTime(group, topic, second));
            Set<String> newest = send(producer, topic, "newest");

            assertReceives(union(old, kept, newest), fromFirst);
            assertReceives(union(kept, newest), fromLast);
            assertReceives(newest, fromTime);
        }

        private void assertConfiguredStartPositions(
                RocketClient client, Producer producer, List<Set<String>> sent, long second) {
            awaitReadable(client, sent.getLast());
            Queue<String> fromFirst = start(client, PushOptions.of(group + "-F", topic));
            Queue<String> fromLast = start(client, last(group, topic));
            Queue<String> fromTime = start(client, atTime(group, topic, second));
            Set<String> newest = send(producer, topic, "newest");
            assertReceives(newest, fromLast);
            assertReceives(union(sent.getLast(), newest), fromTime);
            assertReceives(union(sent.getFirst(), sent.getLast(), newest), fromFirst);
        }

        /**
         * Writes to every queue and waits until retention has deleted the first message of each.
         */
        private void expireFirstMessages(RocketClient client, Producer producer) {
            producer.send(Outgoing.of(topic, "creates the topic"));
            await().ignoreExceptions().until(() -> producer.queues(topic).size() == 4);
            List<QueueRef> queues = producer.queues(topic);
            PullConsumer consumer = client.pullConsumer("G-reader");
            queues.forEach(queue -> producer.send(Outgoing.of(topic, "first"), queue));
            String filler = "x".repeat(FILLER_BYTES);
            Producer other = client.producer(ProducerOptions.of("P-filler").compressOver(1 << 20));
            for (int i = 0; i < FILLERS; i++) {
                other.send(Outgoing.of(topic + "-filler", filler));
            }
            // A queue's minimum offset advances only if the queue has a later message.
            queues.forEach(queue -> producer.send(Outgoing.of(topic, PADDING), queue));
            server().expire(() -> queues.stream().allMatch(queue -> consumer.minOffset(queue) > 0));
        }

        private long awaitSecondAfterStoreTime(RocketClient client, Set<String> bodies) {
            long latest =
                    awaitReadable(client, bodies).stream()
                            .mapToLong(Received::storedMs)
                            .max()
                            .orElseThrow();
            long second = (latest / 1000 + 1) * 1000;
            await().until(() -> System.currentTimeMillis() > second);
            return second;
        }

        private List<Received> awaitReadable(RocketClient client, Set<String> bodies) {
            return await().until(
                            () -> Reading.topic(client, topic, 0),
                            found ->
                                    found.stream()
                                            .map(Received::body)
                                            .collect(Collectors.toSet())
                                            .containsAll(bodies));
        }
    }

    private static PushOptions last(String group, String topic) {
        return PushOptions.of(group + "-L", topic).from(StartFrom.LAST);
    }

    private static PushOptions atTime(String group, String topic, long timestampMs) {
        return PushOptions.of(group + "-T", topic).fromTimestamp(timestampMs);
    }

    /** Starts a consumer and waits until it has determined its start offset in every queue. */
    private static Queue<String> start(RocketClient client, PushOptions options) {
        Queue<String> received = new ConcurrentLinkedQueue<>();
        PushConsumer consumer =
                client.pushConsumer(
                        options, it -> it.body().equals(PADDING) || received.add(it.body()));
        ClientTest.await().until(() -> consumer.assigned().size() == 4);
        return received;
    }

    private static void assertReceives(Set<String> expected, Queue<String> received) {
        ClientTest.await().until(() -> received.size() >= expected.size());
        assertEquals(expected, Set.copyOf(received));
        assertEquals(expected.size(), received.size());
    }

    private static Set<String> send(Producer producer, String topic, String prefix) {
        Set<String> bodies = new HashSet<>();
        for (String number : ClientTest.numbers(0, COUNT)) {
            producer.send(Outgoing.of(topic, prefix + " " + number));
            bodies.add(prefix + " " + number);
        }
        return bodies;
    }

    @SafeVarargs
    private static Set<String> union(Set<String>... sets) {
        Set<String> all = new HashSet<>();
        for (Set<String> set : sets) {
            all.addAll(set);
        }
        return all;
    }
}
