package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.numbered;
import static io.waystation.simulation.jms.Requests.numbers;
import static io.waystation.wire.jms.JmsField.CORRELATION_ID;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.EXPIRATION;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.SELECTOR;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.store.Table;
import io.waystation.spi.GroupName;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Tests runs in the quantities and situations that {@link JmsRunsModelTest} does not reach. */
final class JmsRunsTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("QUEUE");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @Test
    void moreMessagesAreHeldThanTheCacheAndTheRangesTake() {
        int count = 80_000;
        for (int from = 0; from < count; from += 10_000) {
            client.call(JmsOperation.SEND, numbered(QUEUE, from, from + 10_000));
        }
        List<ModelClient> holders = List.of(node.connect(), node.connect());
        List<List<JmsFields>> held =
                holders.stream().map(each -> each.receive(each.open(QUEUE), count / 2)).toList();
        assertEquals(count, held.stream().mapToInt(List::size).sum());
        assertTrue(node.hasRows(Table.DELIVERY_RANGE) && node.hasRows(Table.DELIVERY));
        node.crash();
        holders.getLast().call(JmsOperation.ACKNOWLEDGE, fields(DELIVERY_IDS, ids(held.getLast())));
        holders.getFirst().call(JmsOperation.DISCONNECT, new JmsFields());
        assertEquals(numbers(0, count / 2), client.drain(client.open(QUEUE), QUEUE));
        node.assertEmpty();
    }

    @Test
    void aLookupContinuesAfterAPageOfIndexedRuns() {
        List<String> expected = new ArrayList<>();
        for (int run = 0; run < 1_100; run++) {
            JmsFields[] envelopes =
                    IntStream.range(0, 32)
                            .mapToObj(_ -> message(QUEUE, "other"))
                            .toArray(JmsFields[]::new);
            envelopes[run % 32] = message(QUEUE, "reply " + run).with(CORRELATION_ID, "wanted");
            expected.add("reply " + run);
            client.send(envelopes);
        }
        long consumer =
                client.open(
                        fields(DESTINATION, QUEUE).with(SELECTOR, "JMSCorrelationID = 'wanted'"));
        assertEquals(expected, client.consume(consumer));
    }

    /** The simulated store removes nothing when it reclaims, so this needs a real one. */
    @Test
    void aListedPayloadSurvivesTheRewriteOfItsSegment(@TempDir Path directory) {
        node.storeFault =
                simulated ->
                        new LmdbGroupStoreProvider(
                                        Map.of(
                                                "store.lmdb.intervalMs",
                                                10L,
                                                "store.journal.firstFileBytes",
                                                1L << 20))
                                .open(new GroupName("g"), directory.resolve("g"));
        node.crash();
        try {
            JmsAddress other = JmsAddress.queue("OTHER");
            client.send(
                    message(QUEUE, "first"),
                    message(other, "consumed".repeat(20_000)),
                    message(QUEUE, "last"));
            client.consume(client.open(other));
            // Linking the log ends its segment.
            node.store.linkLog(directory.resolve("linked"));
            Directories.delete(directory.resolve("linked"));
            long lastIndex = node.store.appliedIndex();
            node.reclaim();
            long untilNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (node.store.log().bounds().firstIndex() <= lastIndex) {
                assertTrue(System.nanoTime() - untilNs < 0, node.store.reclaimStatus()::toString);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
            node.store.close();
            node.crash();
            assertEquals(List.of("first", "last"), client.consume(client.open(QUEUE)));
        } finally {
            node.store.close();
        }
    }

    @Test
    void theRunsOfADeletedSubscriptionAreRemovedWithTheirIndexRows() {
        JmsAddress topic = JmsAddress.topic("TOPIC");
        client.close(client.subscribe(topic, "gone"));
        long expiresAtMs = node.clock.wallMs() + 1_000_000_000;
        client.send(
                IntStream.range(0, 5_000)
                        .mapToObj(i -> message(topic, "" + i).with(EXPIRATION, expiresAtMs + i))
                        .toArray(JmsFields[]::new));
        node.await(() -> node.hasRows(Table.RUN));
        assertFalse(node.hasRows(Table.AVAILABLE));
        client.call(JmsOperation.UNSUBSCRIBE, fields(NAME, "gone"));
        node.crash();
        node.expireDeletions();
        node.assertEmpty();
    }

    @Test
    void eachMessageOfARunExpiresAtItsOwnTime() {
        long nowMs = node.clock.wallMs();
        client.send(
                message(QUEUE, "late").with(EXPIRATION, nowMs + 60_000),
                message(QUEUE, "early").with(EXPIRATION, nowMs + 1_000),
                message(QUEUE, "never"));
        node.advanceTime(5_000);
        assertEquals(2L, client.attribute(QUEUE, "depth"));
        node.advanceTime(60_000);
        assertEquals(1L, client.attribute(QUEUE, "depth"));
    }
}
