package io.waystation.openwire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Compares what is settled with what a model of ActiveMQ's client has acknowledged. */
final class DispatchedTest {
    private static final class ModelClient {
        final Dispatched dispatched;
        final Set<Dispatched.Entry> recovered = new HashSet<>();
        final boolean reports;
        final List<Dispatched.Entry> prefetch = new ArrayList<>();
        final List<Dispatched.Entry> received = new ArrayList<>();
        final List<Dispatched.Entry> waiting = new ArrayList<>();
        final Set<Dispatched.Entry> acknowledged = new HashSet<>();
        final List<Integer> batches = new ArrayList<>();
        final boolean sorts;
        final boolean hasReconnected;
        long lastId;

        ModelClient(boolean sorts, boolean reports) {
            this(sorts, reports, false);
        }

        ModelClient(boolean sorts, boolean reports, boolean hasReconnected) {
            this.reports = reports;
            dispatched = new Dispatched(reports, hasReconnected);
            this.sorts = sorts;
            this.hasReconnected = hasReconnected;
        }

        void arrive(int priority) {
            MessageId id = new MessageId(new ProducerId("ID:a:1:1"), ++lastId);
            id.setBrokerSequenceId(lastId);
            prefetch.add(dispatched.add(id, priority));
        }

        void receive() {
            if (sorts) {
                prefetch.sort(Comparator.comparingInt(entry -> -entry.priority));
            }
            if (!prefetch.isEmpty()) {
                received.add(prefetch.removeFirst());
            }
        }

        void recover(boolean blocks) {
            if (received.isEmpty()) {
                return;
            }
            MessageAck ack = ack(MessageAck.REDELIVERED_ACK_TYPE);
            if (reports || recovered.contains(received.getLast())) {
                for (Dispatched.Entry failed : dispatched.failedBy(ack, dispatched.rangeOf(ack))) {
                    assertTrue(
                            !reports
                                    || hasReconnected
                                    || received.contains(failed)
                                    || recovered.contains(failed)
                                    || acknowledged.contains(failed),
                            "An unseen message has failed");
                    failed.hasBeenRolledBack = true;
                }
            }
            recovered.addAll(received);
            if (blocks) {
                prefetch.addAll(0, received);
            } else {
                waiting.addAll(received);
                batches.add(received.size());
            }
            received.clear();
        }

        /** A recovered message of the former socket returns, whether or not this one has it. */
        void redeliverFormer(long sequence) {
            MessageId id = new MessageId(new ProducerId("ID:a:1:1"), sequence);
            id.setBrokerSequenceId(0);
            prefetch.add(new Dispatched.Entry(0, id, 4));
        }

        void redeliver() {
            if (!waiting.isEmpty()) {
                prefetch.add(waiting.removeFirst());
            }
        }

        /** One timer returns all messages of a recovery. */
        void redeliverBatch() {
            IntStream.range(0, batches.isEmpty() ? 0 : batches.removeFirst())
                    .forEach(_ -> redeliver());
        }

        MessageAck ack(byte type) {
            MessageAck ack = new MessageAck();
            ack.setAckType(type);
            ack.setFirstMessageId(received.getFirst().messageId);
            ack.setLastMessageId(received.getLast().messageId);
            ack.setMessageCount(received.size());
            return ack;
        }

        void acknowledge(long seed) {
            if (received.isEmpty()) {
                return;
            }
            MessageAck ack = ack(MessageAck.STANDARD_ACK_TYPE);
            acknowledged.addAll(received);
            received.clear();
            for (Dispatched.Entry settled : dispatched.receivedBy(ack)) {
                assertTrue(
                        acknowledged.stream()
                                .anyMatch(each -> each.messageId.equals(settled.messageId)),
                        () -> "lost with seed " + seed);
                dispatched.remove(settled);
            }
        }
    }

    @Test
    void aPrefetchedMessageIsNotTakenForOneThatOvertookAnUnreportedRedelivery() {
        ModelClient client = new ModelClient(false, false);
        List.of(4, 4, 4).forEach(client::arrive);
        client.prefetch.add(client.prefetch.removeFirst());
        client.received.addAll(client.prefetch);
        client.arrive(9);

        client.acknowledge(0);

        assertTrue(client.dispatched.contains(4));
    }

    /**
     * With {@code optimizeAcknowledge}, a client may forget a message whose listener has failed.
     */
    @Test
    void aMessageThatTheClientHasDroppedIsNotSettledByItsAge() {
        ModelClient client = new ModelClient(false, true);
        List.of(4, 4, 1, 4, 4, 4, 4).forEach(client::arrive);
        client.prefetch.removeFirst();
        for (int batch = 0; batch < 2; batch++) {
            IntStream.range(0, 3).forEach(_ -> client.receive());
            client.acknowledge(0);
        }

        assertTrue(client.dispatched.contains(1));
    }

    @Test
    void aCountThatNoMessageExplainsSettlesNoLaterOne() {
        ModelClient client = new ModelClient(false, true);
        List.of(4, 4, 4, 4, 4).forEach(client::arrive);
        client.receive();
        client.received.addAll(List.of(client.received.getFirst(), client.received.getFirst()));
        client.acknowledge(0);
        for (int i = 0; i < 2; i++) {
            client.receive();
            client.acknowledge(0);
        }

        assertEquals(2, client.dispatched.all().size());
    }

    @Test
    void aBatchThatIsRedeliveredInOrderIsSettledAtOnce() {
        ModelClient client = new ModelClient(false, true);
        List.of(4, 4, 4, 4).forEach(client::arrive);
        IntStream.range(0, 3).forEach(_ -> client.receive());
        client.recover(true);
        IntStream.range(0, 3).forEach(_ -> client.receive());

        client.acknowledge(0);

        assertEquals(List.of(4L), client.dispatched.all().stream().map(each -> each.id).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientThatKeepsTheOrderLeavesLittleInDoubtUnderABacklog(boolean reports) {
        Random random = new Random(1);
        ModelClient client = new ModelClient(false, reports);
        for (int batch = 0; batch < 500; batch++) {
            while (client.prefetch.size() < 50) {
                client.arrive(List.of(1, 4, 9).get(random.nextInt(3)));
            }
            IntStream.range(0, 10).forEach(_ -> client.receive());
            client.acknowledge(0);
        }

        assertTrue(
                client.dispatched.all().size() < 200,
                () -> client.dispatched.all().size() + " are left");
    }

    @Test
    void theDeliveriesOfAFormerSocketSettleNoOtherMessage() {
        for (long seed = 0; seed < 20_000; seed++) {
            Random random = new Random(seed * 7_919);
            ModelClient client = new ModelClient(seed % 2 == 0, true, true);
            List<Integer> priorities = seed % 3 == 0 ? List.of(4) : List.of(1, 4, 9);
            client.arrive(4);
            for (int step = 0; step < 40; step++) {
                switch (random.nextInt(15)) {
                    case 0, 1, 2 ->
                            client.arrive(priorities.get(random.nextInt(priorities.size())));
                    case 3, 4, 5, 6, 7, 8 -> client.receive();
                    case 9, 10 -> client.acknowledge(seed);
                    case 11 -> client.recover(false);
                    case 12 -> client.redeliverFormer(random.nextBoolean() ? 1 : 1_000);
                    default -> client.redeliverBatch();
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "never, true",
        "blocking, true",
        "nonBlocking, true",
        "never, false",
        "blocking, false",
        "nonBlocking, false"
    })
    void onlyAcknowledgedMessagesAreSettledAndAllOfThemInTheEnd(
            String redelivery, boolean reports) {
        for (long seed = 0; seed < 20_000; seed++) {
            Random random = new Random(seed * 7_919);
            ModelClient client = new ModelClient(seed % 2 == 0, reports);
            List<Integer> priorities = seed % 3 == 0 ? List.of(4) : List.of(1, 4, 9);
            for (int step = 0; step < 60; step++) {
                switch (random.nextInt(redelivery.equals("never") ? 10 : 15)) {
                    case 0, 1, 2 ->
                            client.arrive(priorities.get(random.nextInt(priorities.size())));
                    case 3, 4, 5, 6, 7, 8 -> client.receive();
                    case 9 -> client.acknowledge(seed);
                    case 10, 11 -> client.recover(redelivery.equals("blocking"));
                    default -> client.redeliver();
                }
            }
            while (!client.prefetch.isEmpty() || !client.waiting.isEmpty()) {
                client.redeliver();
                client.receive();
            }
            client.acknowledge(seed);
            assertEquals(0, client.dispatched.all().size(), "left with seed " + seed);
        }
    }
}
