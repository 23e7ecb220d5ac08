package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.LongStream;

final class JmsDispatchTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("ORDERS.IN");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @Test
    void servesListenersInTurnWithoutVisitingTheIdleOnes() {
        LongStream.rangeClosed(1, client.openMany(QUEUE, 100)).forEach(client::listen);
        client.socketChecks = 0;

        for (int i = 0; i < 3; i++) {
            client.send(message(QUEUE, "order"));
        }
        node.await(() -> client.received.size() == 3);

        assertEquals(
                List.of(1L, 2L, 3L),
                client.received.stream().map(each -> each.get(JmsField.CONSUMER)).toList());
        assertEquals(3, client.socketChecks);
    }

    @Test
    void resumesAsSoonAsAFullSocketHasRoom() {
        client.listen(client.open(QUEUE));
        // One of these ends just after a maintenance run, which would also resume.
        for (int fullMs = 1_000; fullMs < 1_050; fullMs += 10) {
            client.received.clear();
            client.fullUntilNs = node.loop.nowNs() + MILLISECONDS.toNanos(fullMs);
            client.send(message(QUEUE, "order"));
            node.loop.runUntil(client.fullUntilNs - 1);
            assertEquals(List.of(), client.received);
            int checks = client.socketChecks;

            node.advanceTime(5);

            assertTrue(client.socketChecks > checks, "resumed after " + fullMs + " ms");
            node.await(() -> client.received.size() == 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"15, 1", "81, 8", "2000, 64"})
    void aRangeIsAtMostAQuarterOfAConsumersShareOfTheBacklog(int backlog, int range) {
        client.call(JmsOperation.SEND, Requests.numbered(QUEUE, 0, backlog));
        client.openMany(QUEUE, 2);
        // The broker gets both grants before it dispatches.
        for (long consumer = 1; consumer <= 2; consumer++) {
            var _ =
                    client.start(
                            JmsOperation.FLOW,
                            Requests.fields(JmsField.CONSUMER, consumer)
                                    .with(JmsField.COUNT, 100)
                                    .with(JmsField.BYTES, Long.MAX_VALUE));
        }
        node.await(() -> client.received.size() == Math.min(backlog, 200));
        assertEquals(Requests.numbers(0, client.received.size()), Requests.bodies(client.received));
        // The second consumer's range is counted, because the first also loads the window.
        long first = client.received.getFirst().get(JmsField.CONSUMER);
        assertEquals(
                range,
                client.received.stream()
                        .dropWhile(each -> each.get(JmsField.CONSUMER) == first)
                        .takeWhile(each -> each.get(JmsField.CONSUMER) != first)
                        .count());
    }
}
