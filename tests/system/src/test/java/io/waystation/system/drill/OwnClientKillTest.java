package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.wire.body.MessageQueue;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Checks that Waystation's producers retry through a SIGKILL of their node and lose no message. */
@Tag("full")
@Tag("drills")
final class OwnClientKillTest {
    private static final String TOPIC = "T-own-kill";
    private static final int KILLS = Math.max(1, Integer.getInteger("kills", 4) / 2);
    private static final int ACKNOWLEDGED_BETWEEN = 2_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Map<String, SendReceipt> receipts = new ConcurrentHashMap<>();
    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private final List<String> ordered = new ArrayList<>();

    @Test
    void losesNoAcknowledgedMessageAndFlagsResends() throws Exception {
        try (MessageServer server =
                ServerKind.chosen()
                        .create(ServerSettings.defaults().asProcess().withoutConsole())) {
            server.start();
            try (Waystation client = Waystation.connect(ClientOptions.of(server.nameServer()))) {
                Producer producer =
                        client.producer(
                                ProducerOptions.group("P-own")
                                        .timeoutMs(PlannedLoad.SEND_TIMEOUT_MS));
                AtomicBoolean ended = new AtomicBoolean();
                Thread many = Thread.ofPlatform().start(() -> sendMany(producer, ended));
                Thread inOrder = Thread.ofPlatform().start(() -> sendInOrder(producer, ended));
                for (int i = 0; i < KILLS; i++) {
                    awaitMore();
                    server.kill();
                    server.start();
                }
                awaitMore();
                ended.set(true);
                many.join();
                inOrder.join();
                assertTrue(producer.flush());
                check(client.puller("G-own"));
            }
        }
    }

    private void sendMany(Producer producer, AtomicBoolean ended) {
        for (int i = 0; !ended.get(); i++) {
            var _ =
                    producer.sendAsync(Message.of(TOPIC, "many " + i))
                            .whenComplete((receipt, failure) -> record(receipt, failure));
        }
    }

    private void sendInOrder(Producer producer, AtomicBoolean ended) {
        for (int i = 0; !ended.get(); i++) {
            try {
                Message message = Message.of(TOPIC, "ordered " + i).withOrderingKey("key");
                SendReceipt receipt = producer.send(message);
                ordered.add(receipt.id());
                record(receipt, null);
            } catch (WaystationException e) {
                record(null, e);
            }
        }
    }

    private void record(@Nullable SendReceipt receipt, @Nullable Throwable failure) {
        if (receipt != null) {
            receipts.put(receipt.id(), receipt);
        } else {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            // Every exception is recorded, not only send failures, and fails the test at the end.
            failures.add(String.valueOf(cause));
        }
    }

    private void awaitMore() {
        int target = receipts.size() + ACKNOWLEDGED_BETWEEN;
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> receipts.size() >= target);
    }

    private void check(Puller puller) {
        assertEquals(Set.of(), failures, "sends must be retried until the node is back");
        Map<String, String> idsByLocation = new HashMap<>();
        Map<String, Integer> copies = new HashMap<>();
        List<String> storedOrder = new ArrayList<>();
        for (MessageQueue queue : PlannedLoad.retry(() -> puller.queues(TOPIC))) {
            long end = PlannedLoad.retry(() -> puller.maxOffset(queue));
            for (long at = 0; at < end; ) {
                long from = at;
                PullResult result =
                        PlannedLoad.retry(() -> puller.pull(queue, from, "*", 1_000, 0));
                for (ReceivedMessage message : result.messages()) {
                    idsByLocation.put(queue + "@" + message.offset(), message.id());
                    copies.merge(message.id(), 1, Integer::sum);
                    if (message.text().startsWith("ordered")) {
                        storedOrder.add(message.id());
                    }
                }
                at = result.nextOffset();
            }
        }
        receipts.forEach((id, receipt) ->
                assertEquals(
                        id,
                        idsByLocation.get(receipt.queue() + "@" + receipt.offset()),
                        () -> "acknowledged, and not there: " + receipt));
        Set<String> duplicates = new HashSet<>();
        copies.forEach((id, count) -> duplicates.addAll(count > 1 ? Set.of(id) : Set.of()));
        duplicates.forEach(id ->
                assertTrue(
                        receipts.get(id) == null || receipts.get(id).resent(),
                        () -> "stored twice, and not sent again: " + id));
        // After duplicates from retries are removed, the stored order must equal the send order.
        assertEquals(
                ordered, storedOrder.stream().filter(receipts::containsKey).distinct().toList());
        System.out.println(
                receipts.size()
                        + " acknowledged, "
                        + receipts.values().stream().filter(SendReceipt::resent).count()
                        + " of them sent again, "
                        + duplicates.size()
                        + " stored twice");
    }
}
