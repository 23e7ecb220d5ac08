package io.waystation.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.Pulled;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.RocketClient;

import org.junit.jupiter.api.Tag;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Pulls that wait at the server for a message to come. */
final class LongPollingTest extends ClientTest {
    private static final Duration HELD = Duration.ofSeconds(1);
    private static final long ARRIVAL_LIMIT_MS = 1000;

    /** So many pulls are woken, one after the other. */
    private static final int WAKES = 3;

    private final List<Long> lateMs = new ArrayList<>();

    @EachClient
    void answersAWaitingPullWithinASecondOfTheSend(ClientVersion version) throws Exception {
        RocketClient client = connect(version);
        wakesWaitingPulls(client, emptyQueue(client));
    }

    @EachVersion
    void findsItsTagAmongOthersWithinASecondOfTheSend(ClientVersion version) throws Exception {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        Producer producer = client.producer(group);
        PullConsumer consumer = client.pullConsumer(group);
        long next = 0;
        for (int i = 0; i < WAKES; i++) {
            long offset = next;
            CompletableFuture<Pulled> waiting =
                    CompletableFuture.supplyAsync(
                            () -> pullUntilFound(consumer, queue, "TagA", offset));
            assertHeld(waiting);
            producer.send(Outgoing.of(topic, "other").tagged("TagB"), queue);
            assertHeld(waiting);
            producer.send(Outgoing.of(topic, "wanted " + i).tagged("TagA"), queue);
            Pulled pulled = awaitArrival(waiting);
            assertEquals(List.of("wanted " + i), Reading.bodies(pulled.messages()));
            next = pulled.nextOffset();
        }
        assertInTime();
    }

    @EachVersion
    @Tag("full")
    void wakesAWaitingPullAfterKill(ClientVersion version) throws Exception {
        QueueRef queue = emptyQueue(connect(version));
        killServer();
        wakesWaitingPulls(connect(version), queue);
    }

    private void wakesWaitingPulls(RocketClient client, QueueRef queue) throws Exception {
        Producer producer = client.producer(group);
        PullConsumer consumer = client.pullConsumer(group);
        await().ignoreExceptions().until(() -> consumer.maxOffset(queue) == 0);
        for (int i = 0; i < WAKES; i++) {
            long offset = i;
            CompletableFuture<Pulled> waiting =
                    CompletableFuture.supplyAsync(
                            () -> pullUntilFound(consumer, queue, "*", offset));
            assertHeld(waiting);
            producer.send(Outgoing.of(topic, "wakes " + i), queue);
            Pulled pulled = awaitArrival(waiting);
            assertEquals(List.of("wakes " + i), Reading.bodies(pulled.messages()));
        }
        assertInTime();
    }

    /** What has just been sent; notes how late it was beyond what the machine stood still. */
    private Pulled awaitArrival(CompletableFuture<Pulled> waiting) throws Exception {
        long stalledMs = Stalls.ms();
        long startNs = System.nanoTime();
        Pulled pulled = waiting.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        lateMs.add(tookMs - ARRIVAL_LIMIT_MS - (Stalls.ms() - stalledMs));
        return pulled;
    }

    /**
     * The quickest counts: a busy machine makes some late, a server that does not wake its pulls
     * all.
     */
    private void assertInTime() {
        assertTrue(Collections.min(lateMs) <= 0, () -> "late by " + lateMs + " ms");
    }

    /** A server may answer in between that there is nothing, or nothing of this tag. */
    private static Pulled pullUntilFound(
            PullConsumer consumer, QueueRef queue, String expression, long offset) {
        Pulled pulled = consumer.pullOrWait(queue, expression, offset, 32);
        while (!pulled.status().equals("FOUND")) {
            pulled = consumer.pullOrWait(queue, expression, pulled.nextOffset(), 32);
        }
        return pulled;
    }

    private static void assertHeld(CompletableFuture<Pulled> waiting) {
        await().during(HELD).until(() -> !waiting.isDone());
        assertFalse(waiting.isDone());
    }
}
