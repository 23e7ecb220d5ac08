package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.*;
import static io.waystation.wire.jms.JmsField.*;
import static io.waystation.wire.jms.JmsOperation.*;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Tests the index of message and correlation ids, and the scans for other selectors. */
final class JmsSelectorScanTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("REPLIES");
    private static final int DEPTH = 5_000;

    private final JmsNode node = new JmsNode(11);
    private final ModelClient client = node.connect();
    private final StoreReads reads = new StoreReads(node);

    @Test
    void aLookupReadsOnlyItsMatchesAlsoAfterAFailover() {
        send(0, DEPTH);
        reads.crashAndCountReads();

        assertEquals(List.of("4999"), consume("JMSCorrelationID = 'c4999'"));
        assertEquals(List.of("4998"), consume("n > 0 AND 'ID:4998' = JMSMessageID"));
        assertEquals(
                List.of("7", "4000", "4001"),
                consume("JMSCorrelationID IN ('c4001', 'c7', 'x') OR JMSMessageID = 'ID:4000'"));
        assertEquals(List.of(), consume("JMSCorrelationID = 'c4500' AND n = 1"));
        assertEquals(List.of(), consume("JMSCorrelationID = 'ID:4500'"));
        assertEquals(List.of(), consume("JMSCorrelationID = 'c04500'"), "same key, other text");
        assertEquals(
                List.of("4500"),
                bodies(client.call(BROWSE, selecting("JMSMessageID = 'ID:4500'")).get(ITEMS)));
        assertEquals(1, purge("JMSCorrelationID = 'c4500'"));

        assertTrue(reads.payloadReads < 30, reads.payloadReads + " payloads read");
        assertTrue(reads.rowsScanned < 100, reads.rowsScanned + " rows scanned");
        client.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, QUEUE));
        node.expireDeletions();
        node.assertEmpty();
    }

    @Test
    void findsEveryMessageOfACommonCorrelationIdInOrder() {
        client.send(
                IntStream.range(0, 3_000)
                        .mapToObj(i -> reply(i).with(CORRELATION_ID, i % 6 == 0 ? "a" : "b"))
                        .toArray(JmsFields[]::new));

        assertEquals(
                IntStream.range(0, 3_000).mapToObj(String::valueOf).toList(),
                consume("JMSCorrelationID IN ('a', 'b')"));
        node.assertEmpty();
    }

    @Test
    void longScansDelayNeitherTheExecutorNorALookup() {
        send(0, DEPTH);
        reads.crashAndCountReads();
        ModelClient scanner = node.connect();
        List<CompletableFuture<JmsFields>> scans = new ArrayList<>();
        List<Long> consumers =
                IntStream.range(0, 8)
                        .mapToObj(i -> scanner.open(selecting("n = -1 - " + i)))
                        .toList();
        long lookup = client.open(selecting("JMSCorrelationID = 'c4999'"));
        consumers.forEach(consumer -> scans.add(scanner.start(FLOW, drain(consumer))));
        scans.add(scanner.start(BROWSE, selecting("n < 0")));
        scans.add(client.start(FLOW, drain(lookup)));
        node.await(() -> scans.stream().allMatch(CompletableFuture::isDone));
        assertEquals(0, purge("n < 0"));

        assertTrue(reads.payloadReads > 9 * (DEPTH - 1));
        assertEquals(1, reads.readsOnExecutor.size(), "only the delivery");
        assertTrue(reads.readsOnExecutor.getFirst() < 2 * DEPTH, "the lookup waited for the scans");
    }

    @Test
    void aScanMissesNoMessageThatArrivesOrReturnsMeanwhile() {
        send(0, 2);
        reads.crashAndCountReads();
        long all = client.open(QUEUE);
        long[] held = ids(client.receive(all, 1));

        startDuringScan(
                Map.entry(SEND, messages(reply(2), reply(3).with(PRIORITY, 9))),
                Map.entry(ROLLBACK, fields(DELIVERY_IDS, held)));
        assertEquals(List.of("3", "0", "1", "2"), consume("n >= 0"));
        node.assertEmpty();
    }

    @Test
    void aScanDoesNotDeliverAMessageThatLeavesMeanwhile() {
        send(0, 1);
        reads.crashAndCountReads();

        startDuringScan(
                Map.entry(
                        MANAGE,
                        fields(DESTINATION, QUEUE)
                                .with(NAME, "PURGE")
                                .with(CONTINUATION, afterScheduled())));
        assertEquals(List.of(), consume("JMSCorrelationID = 'c0'"));
        node.assertEmpty();
    }

    /** Returns the continuation of a purge that has passed the queue's scheduled messages. */
    private long[] afterScheduled() {
        return client.manage(JmsCommand.PURGE, fields(DESTINATION, QUEUE)).get(CONTINUATION);
    }

    /** Has requests executed after the next scan has read its rows, but before its result. */
    @SafeVarargs
    private void startDuringScan(Map.Entry<JmsOperation, JmsFields>... requests) {
        client.latencyNs = 0;
        reads.duringScan =
                () -> {
                    for (var request : requests) {
                        var _ = client.start(request.getKey(), request.getValue());
                    }
                };
    }

    private static JmsFields reply(int n) {
        return message(QUEUE, "" + n)
                .with(MESSAGE_ID, "ID:" + n)
                .with(CORRELATION_ID, "c" + n)
                .with(PROPERTIES, Map.of("n", n));
    }

    private static JmsFields selecting(String selector) {
        return fields(DESTINATION, QUEUE).with(SELECTOR, selector);
    }

    private static JmsFields drain(long consumer) {
        return fields(CONSUMER, consumer).with(COUNT, 1).with(BYTES, 1L).with(DRAIN, true);
    }

    private void send(int from, int to) {
        client.send(
                IntStream.range(from, to)
                        .mapToObj(JmsSelectorScanTest::reply)
                        .toArray(JmsFields[]::new));
    }

    private List<String> consume(String selector) {
        long consumer = client.open(selecting(selector));
        List<String> bodies = client.consume(consumer);
        client.call(CLOSE_CONSUMER, fields(CONSUMER, consumer));
        return bodies;
    }

    private int purge(String selector) {
        JmsFields request = selecting(selector);
        int count = 0;
        do {
            JmsFields response = client.manage(JmsCommand.PURGE, request);
            count += response.get(COUNT);
            request.with(CONTINUATION, response.find(CONTINUATION));
        } while (request.has(CONTINUATION));
        return count;
    }
}
