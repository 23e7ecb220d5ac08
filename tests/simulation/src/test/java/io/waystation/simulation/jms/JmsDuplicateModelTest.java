package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.NEVER_REPEAT;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.XID;
import static io.waystation.wire.jms.JmsOperation.ACKNOWLEDGE;
import static io.waystation.wire.jms.JmsOperation.COMMIT;
import static io.waystation.wire.jms.JmsOperation.SEND;
import static io.waystation.wire.jms.JmsOperation.XA_COMMIT;
import static io.waystation.wire.jms.JmsOperation.XA_END;
import static io.waystation.wire.jms.JmsOperation.XA_PREPARE;
import static io.waystation.wire.jms.JmsOperation.XA_ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.XA_START;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Mixes keys, transactions, forwarding, bridges, purges and failovers. Each acknowledged send must
 * be stored, or be counted as the repeat of a message that was stored.
 */
@Tag("simulation")
final class JmsDuplicateModelTest {
    static IntStream seeds() {
        return IntStream.range(0, Boolean.getBoolean("waystation.full") ? 500 : 15);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachSendIsStoredOrCountedAsARepeat(int seed) {
        new Run(seed).run();
    }

    private record Sent(Queue queue, String key, String body) {
        JmsFields envelope() {
            return message(queue.address, body).with(PROPERTIES, Map.of("_AMQ_DUPL_ID", key));
        }
    }

    /** What a queue must hold and count. */
    private static final class Queue {
        final JmsAddress address;
        final List<Sent> stored = new ArrayList<>();
        final Set<String> storedKeys = new HashSet<>();
        long consumer;
        long repeats;

        Queue(String name) {
            address = JmsAddress.queue(name);
        }
    }

    private static final class Run {
        final Random random;
        final JmsNode node;
        final ModelClient client;
        final List<Queue> queues = List.of(new Queue("a"), new Queue("b"), new Queue("c"));
        int bodies;

        Run(int seed) {
            random = new Random(seed);
            node = JmsNode.withReliableDisk(seed);
            client = node.connect();
            // The model has no clock, so a queue must not pause after repeated rollbacks.
            client.putPolicy(
                    ">",
                    Map.of(
                            "duplicateWindowMs",
                            3_600_000L,
                            "deliveriesMax",
                            1_000L,
                            "backoffInitialMs",
                            0L));
            queues.forEach(queue -> queue.consumer = client.open(queue.address));
        }

        void run() {
            for (int step = 0; step < 100; step++) {
                switch (random.nextInt(12)) {
                    case 0, 1, 2, 3 -> send();
                    case 4, 5, 6, 7 -> transact();
                    case 8, 9 -> bridge();
                    case 10 -> purge();
                    default -> failOver();
                }
            }
            checkCounts();
            for (Queue queue : queues) {
                assertEquals(
                        queue.stored.stream().map(Sent::body).toList(),
                        client.consume(queue.consumer));
            }
        }

        void send() {
            List<Sent> sends = newSends(anyKey());
            client.call(SEND, request(sends));
            sends.forEach(each -> commit(List.of(each), Set.of()));
        }

        /** Consumes up to two messages, and sends some with the first one's key or with others. */
        void transact() {
            Queue source = anyQueue();
            List<JmsFields> received = client.receive(source.consumer, 1 + random.nextInt(2));
            List<Sent> consumed = source.stored.subList(0, received.size());
            assertEquals(consumed.stream().map(Sent::body).toList(), Requests.bodies(received));
            List<Sent> sends = newSends(consumed.isEmpty() ? anyKey() : consumed.getFirst().key);
            if (complete(request(sends).with(DELIVERY_IDS, Requests.ids(received)))) {
                Set<String> keys = new HashSet<>(consumed.stream().map(Sent::key).toList());
                consumed.clear();
                commit(sends, keys);
            }
        }

        /** Returns whether the transaction was committed. */
        boolean complete(JmsFields work) {
            if (random.nextBoolean()) {
                client.call(COMMIT, work);
                return true;
            }
            work.with(XID, new byte[] {0, 0, 0, 1, 1, 7, 8});
            Stream.of(XA_START, XA_END, XA_PREPARE).forEach(step -> client.call(step, work));
            if (random.nextInt(4) == 0) {
                failOver();
            }
            boolean commits = random.nextInt(4) > 0;
            client.call(commits ? XA_COMMIT : XA_ROLLBACK, work);
            return commits;
        }

        /** A bridge sends and then acknowledges, without a transaction. */
        void bridge() {
            Queue source = anyQueue();
            List<JmsFields> received = client.receive(source.consumer, 1);
            if (!received.isEmpty()) {
                Sent original = source.stored.removeFirst();
                Sent moved = new Sent(anyQueue(), original.key, original.body);
                client.call(SEND, request(List.of(moved)).with(NEVER_REPEAT, true));
                client.call(ACKNOWLEDGE, fields(DELIVERY_IDS, Requests.ids(received)));
                moved.queue.stored.add(moved);
            }
        }

        void purge() {
            Queue queue = anyQueue();
            assertEquals(
                    queue.stored.size(),
                    client.transfer(JmsCommand.PURGE, fields(DESTINATION, queue.address)));
            queue.stored.clear();
            queue.storedKeys.clear();
        }

        void failOver() {
            checkCounts();
            node.crash();
            queues.forEach(queue -> queue.repeats = 0);
        }

        void checkCounts() {
            queues.forEach(
                    queue -> assertEquals(queue.repeats, client.figures(queue.address).repeats()));
        }

        void commit(List<Sent> sends, Set<String> consumedKeys) {
            List<Sent> repeats =
                    sends.stream()
                            .filter(each ->
                                    each.queue.storedKeys.contains(each.key)
                                            && !consumedKeys.contains(each.key))
                            .toList();
            for (Sent each : sends) {
                if (repeats.contains(each)) {
                    each.queue.repeats++;
                } else {
                    each.queue.stored.add(each);
                    each.queue.storedKeys.add(each.key);
                }
            }
        }

        List<Sent> newSends(String likelyKey) {
            return Stream.generate(() ->
                            new Sent(
                                    anyQueue(),
                                    random.nextBoolean() ? likelyKey : anyKey(),
                                    "m" + bodies++))
                    .limit(1 + random.nextInt(3))
                    .toList();
        }

        Queue anyQueue() {
            return queues.get(random.nextInt(queues.size()));
        }

        String anyKey() {
            return "k" + random.nextInt(8);
        }

        static JmsFields request(List<Sent> sends) {
            return messages(sends.stream().map(Sent::envelope).toArray(JmsFields[]::new));
        }
    }
}
