package io.waystation.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerSettings;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/**
 * Where a group without offsets begins. The client's documentation: at the very beginning while a
 * queue's first message is still there, whatever is asked (so that a consumer that starts after its
 * first producer misses nothing); as asked once it has expired.
 */
final class ConsumeFromWhereTest {
    private static final int COUNT = 40;

    /** Body of messages that no test counts. */
    private static final String LEFT = "left over";

    /** Topics with all their messages. */
    @Nested
    final class Young extends ClientTest {

        @EachClient
        void everyGroupBeginsAtTheFirstMessage(ClientVersion version) {
            RocketClient client = connect(version);
            Producer producer = client.producer("P-" + group);
            Set<String> old = send(producer, topic, "old");
            Reading.topic(client, topic, COUNT);
            assertAllBeginAtTheFirstMessage(client, producer, old);
        }

        @EachClient
        @SharesRestart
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

    /** Topics whose first messages have expired. */
    @Nested
    final class Old extends ClientTest {
        private static final int FILLER_BYTES = 64 << 10;
        private static final int FILLERS = 80;

        private static final OwnServer SMALL_FILES =
                new OwnServer(ServerSettings.defaults().withoutConsole().withSmallFiles());

        @Override
        MessageServer server() {
            return SMALL_FILES.get();
        }

        @AfterAll
        static void endServer() {
            SMALL_FILES.close();
        }

        @EachClient
        void groupsBeginAsAsked(ClientVersion version) {
            RocketClient client = connect(version);
            Producer producer = client.producer("P-" + group);
            letFirstMessagesExpire(client, producer);
            Set<String> old = send(producer, topic, "old");
            long second = secondAfterWhatIsStored(client, old);
            Set<String> later = send(producer, topic, "later");
            assertBeginAsAsked(client, producer, List.of(old, later), second);
        }

        @EachClient
        @Tag("full")
        @Tag("clients")
        void groupsBeginAsAskedAfterKill(ClientVersion version) {
            RocketClient before = connect(version);
            Producer firstProducer = before.producer("P-" + group);
            letFirstMessagesExpire(before, firstProducer);
            Set<String> old = send(firstProducer, topic, "old");
            long second = secondAfterWhatIsStored(before, old);
            killServer();

            RocketClient client = connect(version);
            Producer producer = client.producer("P-" + group);
            Set<String> later = send(producer, topic, "later");
            assertBeginAsAsked(client, producer, List.of(old, later), second);
        }

        private void assertBeginAsAsked(
                RocketClient client, Producer producer, List<Set<String>> sent, long second) {
            readable(client, sent.getLast());
            Queue<String> fromFirst = start(client, PushOptions.of(group + "-F", topic));
            Queue<String> fromLast = start(client, last(group, topic));
            Queue<String> fromTime = start(client, atTime(group, topic, second));
            Set<String> newest = send(producer, topic, "newest");
            assertReceives(newest, fromLast);
            assertReceives(union(sent.getLast(), newest), fromTime);
            assertReceives(union(sent.getFirst(), sent.getLast(), newest), fromFirst);
        }

        /** Sends to every queue until none has its first message any more. */
        private void letFirstMessagesExpire(RocketClient client, Producer producer) {
            producer.send(Outgoing.of(topic, "makes the topic"));
            await().ignoreExceptions().until(() -> producer.queues(topic).size() == 4);
            List<QueueRef> queues = producer.queues(topic);
            PullConsumer consumer = client.pullConsumer("G-reader");
            queues.forEach(queue -> producer.send(Outgoing.of(topic, "first"), queue));
            String filler = "x".repeat(FILLER_BYTES);
            Producer other = client.producer(ProducerOptions.of("P-filler").compressOver(1 << 20));
            for (int i = 0; i < FILLERS; i++) {
                other.send(Outgoing.of(topic + "-filler", filler));
            }
            // Only a queue that has a later message is known to have lost its first one.
            queues.forEach(queue -> producer.send(Outgoing.of(topic, LEFT), queue));
            server().expire(() -> queues.stream().allMatch(queue -> consumer.minOffset(queue) > 0));
        }

        private long secondAfterWhatIsStored(RocketClient client, Set<String> bodies) {
            long latest =
                    readable(client, bodies).stream()
                            .mapToLong(Received::storedMs)
                            .max()
                            .orElseThrow();
            long second = (latest / 1000 + 1) * 1000;
            await().until(() -> System.currentTimeMillis() > second);
            return second;
        }

        private List<Received> readable(RocketClient client, Set<String> bodies) {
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

    /** Starts a consumer and waits until it has found where to begin in every queue. */
    private static Queue<String> start(RocketClient client, PushOptions options) {
        Queue<String> received = new ConcurrentLinkedQueue<>();
        PushConsumer consumer =
                client.pushConsumer(
                        options, it -> it.body().equals(LEFT) || received.add(it.body()));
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
