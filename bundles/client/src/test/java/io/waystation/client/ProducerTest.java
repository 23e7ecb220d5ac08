package io.waystation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.FakeBroker.SendBehavior;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

@SuppressWarnings("FutureReturnValueIgnored")
class ProducerTest {

    private static final Message MESSAGE = Message.of(FakeCluster.TOPIC, "body");

    @Test
    void givesAReceiptForAStoredMessage() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer = cluster.client().producer(FakeCluster.producer());
            SendReceipt receipt = producer.send(MESSAGE.withTag("A").withKey("k1").withKey("k2"));
            FakeBroker.Stored stored = cluster.broker().stored.get(0);
            assertEquals("body", stored.body());
            assertEquals("A", stored.properties().get("TAGS"));
            assertEquals("k1 k2", stored.properties().get("KEYS"));
            assertEquals(receipt.id(), stored.properties().get("UNIQ_KEY"));
            assertEquals(stored.queue(), receipt.queue());
            assertEquals(stored.offset(), receipt.offset());
            assertEquals(1, receipt.attempts());
            assertFalse(receipt.resent());
        }
    }

    @Test
    void neverSendsAMessageThatItHasReportedAsNotStored() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Waystation client = cluster.client();
            Producer impatient = client.producer(FakeCluster.producer().timeoutMs(100));
            Producer patient = client.producer(FakeCluster.producer());
            // Opens the connection, so that a late request would be written at once.
            patient.send(Message.of("%RETRY%other", "earlier"));
            cluster.routeDelay = new CompletableFuture<>();

            assertFalse(
                    assertThrows(WaystationException.class, () -> impatient.send(MESSAGE))
                            .mayHaveHappened());
            cluster.routeDelay.complete(null);
            FakeCluster.await("the release of the message", impatient::flush);
            patient.send(Message.of(FakeCluster.TOPIC, "later"));

            assertEquals(
                    List.of("earlier", "later"),
                    cluster.broker().stored.stream().map(FakeBroker.Stored::body).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void aSilentNameServerMakesASendUnavailable(int callTimeoutMs) {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.routeDelay = new CompletableFuture<>();
            ClientOptions options =
                    ClientOptions.of(cluster.nameServer()).callTimeoutMs(callTimeoutMs);
            Producer producer =
                    cluster.client(options).producer(FakeCluster.producer().timeoutMs(200));

            for (Message message : List.of(MESSAGE, MESSAGE.withOrderingKey("key"))) {
                assertEquals(Failure.UNAVAILABLE, failure(() -> producer.send(message)).failure());
            }
            cluster.routeDelay.complete(null);
        }
    }

    @Test
    void batchesConcurrentSendsAndStoresAll() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer = cluster.client().producer(FakeCluster.producer());
            List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                sends.add(producer.sendAsync(Message.of(FakeCluster.TOPIC, "m" + i)));
            }
            Set<String> positions = new HashSet<>();
            for (CompletableFuture<SendReceipt> send : sends) {
                SendReceipt receipt = send.join();
                positions.add(receipt.queue() + "@" + receipt.offset());
            }
            assertEquals(2_000, positions.size());
            assertEquals(2_000, cluster.broker().stored.size());
            assertTrue(cluster.broker().sendRequests.get() < 1_000, "few requests");
        }
    }

    @Test
    void batchesSendsWithinLingerTime() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer = cluster.client().producer(FakeCluster.producer().lingerMs(2_000));
            boolean isValidRun = false;
            while (!isValidRun) {
                int before = cluster.broker().sendRequests.get();
                long startNs = System.nanoTime();
                CompletableFuture<SendReceipt> first = producer.sendAsync(MESSAGE);
                CompletableFuture<SendReceipt> second = producer.sendAsync(MESSAGE);
                // Repeat the run if this thread stalled between the two sends, because the first
                // message's linger time could then have expired.
                isValidRun = System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(1);
                long apart = second.join().offset() - first.join().offset();
                int requests = cluster.broker().sendRequests.get() - before;
                if (isValidRun) {
                    assertEquals(1, apart);
                    assertEquals(1, requests);
                }
            }
        }
    }

    @Test
    void sendsPartialBatchWhenNoResponsesArrive() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.broker().sendBehavior = header -> SendBehavior.HANG;
            Producer producer =
                    cluster.client().producer(FakeCluster.producer().resendUncertain(false));
            for (int i = 1; i <= 3; i++) {
                int sent = i;
                producer.sendAsync(MESSAGE);
                FakeCluster.await(
                        "request " + sent, () -> cluster.broker().sendRequests.get() == sent);
            }
            cluster.broker().closeHungConnections();
        }
    }

    @Test
    void flushDoesNotWaitForLingeringSends() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer =
                    cluster.client().producer(FakeCluster.producer().lingerMs(1_000_000));
            CompletableFuture<SendReceipt> send = producer.sendAsync(MESSAGE);
            assertTrue(producer.flush());
            assertTrue(send.isDone());
        }
    }

    @Test
    void orderedSendsKeepTheirOrderThroughRetries() {
        try (FakeCluster cluster = new FakeCluster(2)) {
            AtomicInteger count = new AtomicInteger();
            cluster.brokers.forEach(broker ->
                    broker.sendBehavior =
                            header ->
                                    count.incrementAndGet() % 3 == 0
                                            ? SendBehavior.BUSY
                                            : SendBehavior.STORE);
            Producer producer = cluster.client().producer(FakeCluster.producer().batchMessages(5));
            List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                Message message = Message.of(FakeCluster.TOPIC, "m" + i).withOrderingKey("key");
                sends.add(producer.sendAsync(message));
            }
            for (int i = 0; i < 100; i++) {
                assertEquals(i, sends.get(i).join().offset());
                assertEquals(sends.get(0).join().queue(), sends.get(i).join().queue());
            }
        }
    }

    @Test
    void retriesOnAnotherBrokerWhenOneHangs() {
        try (FakeCluster cluster = new FakeCluster(2)) {
            cluster.broker().sendBehavior = header -> SendBehavior.HANG;
            Producer producer =
                    cluster.client().producer(FakeCluster.producer().attemptTimeoutMs(500));
            long startNs = System.nanoTime();
            for (int i = 0; i < 10; i++) {
                assertEquals("broker-b", producer.send(MESSAGE).queue().brokerName());
            }
            // The producer avoids a failed broker for 2 s, so it tries that broker again at most
            // once every 2 s.
            long retriesMax = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs) / 2;
            // On a stalled machine, requests to the healthy broker can time out too, and the
            // producer then avoids that broker as well. Allow extra requests to the hung broker for
            // each such timeout.
            int falseAlarms = cluster.brokers.get(1).sendRequests.get() - 10;
            int hungRequests = cluster.broker().sendRequests.get();
            assertTrue(
                    hungRequests <= 2 + retriesMax + 4L * falseAlarms,
                    hungRequests + " requests to the hung broker");
        }
    }

    @Test
    void resendsAfterLostResponseAndReportsIt() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            AtomicInteger count = new AtomicInteger();
            cluster.broker().sendBehavior =
                    header ->
                            count.incrementAndGet() == 1
                                    ? SendBehavior.STORE_AND_CUT
                                    : SendBehavior.STORE;
            Producer producer = cluster.client().producer(FakeCluster.producer());
            SendReceipt receipt = producer.send(MESSAGE);
            assertTrue(receipt.resent());
            assertEquals(2, receipt.attempts());
            assertEquals(2, cluster.broker().stored.size());
            cluster.broker()
                    .stored
                    .forEach(copy -> assertEquals(receipt.id(), copy.properties().get("UNIQ_KEY")));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STORE_AND_CUT", "STORE_AND_DOUBT"})
    void doesNotResendUncertainSendWhenDisabled(SendBehavior behavior) {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.broker().sendBehavior = header -> behavior;
            Producer producer =
                    cluster.client().producer(FakeCluster.producer().resendUncertain(false));
            WaystationException e = failure(() -> producer.send(MESSAGE));
            assertEquals(Failure.UNCERTAIN, e.failure());
            assertTrue(e.mayHaveHappened());
            assertEquals(1, cluster.broker().stored.size());
        }
    }

    @Test
    void invalidMessageDoesNotFailItsBatch() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.broker().sendBehavior =
                    header -> header.batch() ? SendBehavior.ILLEGAL : SendBehavior.STORE;
            Producer producer = cluster.client().producer(FakeCluster.producer().lingerMs(50));
            List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                sends.add(producer.sendAsync(MESSAGE));
            }
            sends.forEach(CompletableFuture::join);
            cluster.broker().sendBehavior = header -> SendBehavior.ILLEGAL;
            assertEquals(Failure.REFUSED, failure(() -> producer.send(MESSAGE)).failure());
        }
    }

    @Test
    void retriesOnAnotherGroupWhenWriteIsForbidden() {
        try (FakeCluster cluster = new FakeCluster(2)) {
            cluster.broker().sendBehavior = header -> SendBehavior.FORBIDDEN;
            Producer producer = cluster.client().producer(FakeCluster.producer());
            for (int i = 0; i < 10; i++) {
                assertEquals("broker-b", producer.send(MESSAGE).queue().brokerName());
            }
        }
    }

    @Test
    void aFullBufferFailsOrBlocksAsChosen() throws InterruptedException {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.broker().sendBehavior = header -> SendBehavior.HANG;
            ProducerOptions options =
                    FakeCluster.producer().bufferBytes(1_000).resendUncertain(false);
            Waystation client = cluster.client();
            Message message = Message.of(FakeCluster.TOPIC, new byte[900]);
            Producer failing = client.producer(options.whenFull(ProducerOptions.WhenFull.FAIL));
            CompletableFuture<SendReceipt> first = failing.sendAsync(message);
            assertEquals(Failure.OVERLOADED, failure(() -> failing.sendAsync(message)).failure());
            FakeCluster.await("sent", () -> cluster.broker().sendRequests.get() == 1);
            cluster.broker().closeHungConnections();
            assertEquals(Failure.UNCERTAIN, failure(first::join).failure());
            // The failed send has released its buffer space.
            cluster.broker().sendBehavior = header -> SendBehavior.STORE;
            failing.flush();
            failing.send(message);
            Producer blocking = client.producer(options.whenFull(ProducerOptions.WhenFull.BLOCK));
            CountDownLatch release = new CountDownLatch(1);
            CompletableFuture<SendReceipt> held = blocking.sendAsync(message);
            held.thenAccept(receipt -> release.countDown());
            // This send blocks until the first one releases its buffer space, and then succeeds.
            blocking.send(message);
            assertTrue(release.await(180, TimeUnit.SECONDS));
        }
    }

    @Test
    void failsAsUnavailableAtDeadlineWithoutBroker() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Waystation client = cluster.client();
            client.producer(FakeCluster.producer()).send(MESSAGE);
            Producer producer = client.producer(FakeCluster.producer().timeoutMs(300));
            cluster.broker().close();
            long startNs = System.nanoTime();
            WaystationException e = failure(() -> producer.send(MESSAGE));
            while (e.failure() != Failure.UNAVAILABLE
                    && System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(30)) {
                // Retry until the failure is UNAVAILABLE. A send can fail differently if it uses
                // the connection while that is closing, or if it times out before it detects that
                // the broker is down.
                e = failure(() -> producer.send(MESSAGE));
            }
            assertEquals(Failure.UNAVAILABLE, e.failure(), String.valueOf(e));
            assertFalse(e.mayHaveHappened());
            assertTrue(System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(180));
        }
    }

    @Test
    void anUnknownTopicIsNotFoundLongBeforeTheDeadline() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer =
                    cluster.client().producer(FakeCluster.producer().timeoutMs(1_000_000));
            WaystationException e = failure(() -> producer.send(Message.of("nowhere", "body")));
            assertEquals(Failure.NOT_FOUND, e.failure());
        }
    }

    @Test
    void failsOverToAnotherNameServer() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                ServerSocket hanging = new ServerSocket()) {
            hanging.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String unresponsive = "127.0.0.1:" + hanging.getLocalPort();
            String all = "127.0.0.1:1;" + unresponsive + ";" + cluster.nameServer();
            for (int i = 0; i < 3; i++) {
                Producer producer =
                        cluster.client(ClientOptions.of(all).callTimeoutMs(600))
                                .producer(FakeCluster.producer());
                producer.send(MESSAGE);
            }
        }
    }

    @Test
    void rejectsOversizedMessageAndClosedProducerImmediately() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer =
                    cluster.client().producer(FakeCluster.producer().messageBytesMax(3));
            assertEquals(Failure.REFUSED, failure(() -> producer.sendAsync(MESSAGE)).failure());
            Message large =
                    Message.of(FakeCluster.TOPIC, "b").withProperty("p", "x".repeat(40_000));
            assertEquals(Failure.REFUSED, failure(() -> producer.sendAsync(large)).failure());
            producer.close();
            assertEquals(Failure.CLOSED, failure(() -> producer.sendAsync(MESSAGE)).failure());
            assertEquals(0, cluster.broker().sendRequests.get());
        }
    }

    @Test
    void doesNotBatchDelayedMessages() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer = cluster.client().producer(FakeCluster.producer());
            List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                sends.add(producer.sendAsync(MESSAGE.withDelayLevel(3)));
            }
            sends.forEach(CompletableFuture::join);
            assertEquals(50, cluster.broker().sendRequests.get());
            assertEquals("3", cluster.broker().stored.get(7).properties().get("DELAY"));
        }
    }

    @Test
    void closeCompletesPendingSendsAndRejectsNewOnes() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Waystation client = cluster.client();
            Producer producer = client.producer(FakeCluster.producer().lingerMs(1_000_000));
            CompletableFuture<SendReceipt> send = producer.sendAsync(MESSAGE);
            client.close();
            assertEquals(0, send.join().offset());
            assertEquals(Failure.CLOSED, failure(() -> producer.send(MESSAGE)).failure());
            assertEquals(
                    Failure.CLOSED,
                    failure(() -> client.producer(FakeCluster.producer())).failure());
            assertEquals(
                    Failure.CLOSED,
                    failure(() -> client.consumer(FakeCluster.consumer("G"), message -> {}))
                            .failure());
        }
    }

    static WaystationException failure(Runnable action) {
        RuntimeException e = assertThrows(RuntimeException.class, action::run);
        Throwable cause = e instanceof CompletionException ? e.getCause() : e;
        if (cause instanceof WaystationException expected) {
            return expected;
        }
        throw e;
    }
}
