package io.waystation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.FakeBroker.SendBehavior;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Tests client behavior when a new master takes over a broker group at a different address. */
class FailoverTest {

    private static final Message MESSAGE = Message.of(FakeCluster.TOPIC, "body");

    /**
     * How long a test waits for a failover. It is far above the expected failover time and far
     * below the client timeouts, so a test fails if the client recovers only by timing out.
     */
    private static final long PROMPT_NS = TimeUnit.SECONDS.toNanos(170);

    private static ClientOptions options(FakeCluster cluster) {
        return ClientOptions.of(cluster.nameServer())
                .connectTimeoutMs(500_000)
                .callTimeoutMs(500_000)
                .routeRefreshMs(1_000_000);
    }

    private static ProducerOptions producer() {
        return ProducerOptions.group("PG").timeoutMs(600_000).attemptTimeoutMs(500_000);
    }

    private static void awaitPrompt(CompletableFuture<SendReceipt> send) throws Exception {
        SendReceipt receipt = send.get(PROMPT_NS, TimeUnit.NANOSECONDS);
        assertTrue(receipt.attempts() > 1, String.valueOf(receipt));
    }

    @Test
    void sendFailsOverWhenOldMasterRefuses() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer = cluster.client(options(cluster)).producer(producer());
            producer.send(MESSAGE);
            cluster.broker().sendBehavior = header -> SendBehavior.NOT_MASTER;
            CompletableFuture<SendReceipt> send = producer.sendAsync(MESSAGE);
            int requestsBefore = cluster.broker().sendRequests.get();
            FakeCluster.await(
                    "tries", () -> cluster.broker().sendRequests.get() > requestsBefore + 3);
            assertFalse(send.isDone());
            // Remove the master from the routes first. Otherwise a request could be in flight when
            // the old master's connection closes.
            cluster.withoutMasters(true);
            awaitRoutes(cluster);
            FakeBroker next = cluster.failOver();
            cluster.withoutMasters(false);
            awaitPrompt(send);
            assertEquals(1, next.stored.size());
            assertFalse(send.join().resent());
        }
    }

    @Test
    void sendFallsBackFromADeadBalancerWithoutANameServer() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                FakeCluster front = new FakeCluster(1)) {
            cluster.balancer = front.broker().address();
            Producer producer = cluster.client(options(cluster)).producer(producer());
            producer.send(MESSAGE);
            assertEquals(1, front.broker().stored.size());

            cluster.routeDelay = new CompletableFuture<>();
            front.broker().close();
            producer.sendAsync(MESSAGE).get(PROMPT_NS, TimeUnit.NANOSECONDS);
            assertEquals(1, cluster.broker().stored.size());
        }
    }

    @Test
    void administrationToolsUseNodeAddresses() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.balancer = "balancer.invalid:1";
            Waystation tool = cluster.client(options(cluster).ownBrokersOnly(true));
            assertEquals(Set.of(cluster.broker().address()), tool.admin().cluster().masters());
        }
    }

    @Test
    void sendFailsOverWhenOldMasterStops() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer = cluster.client(options(cluster)).producer(producer());
            producer.send(MESSAGE);
            int requestsBefore = cluster.routeRequests.get();
            cluster.broker().close();
            // The lost connection triggers a route refresh even though nothing is sent.
            FakeCluster.await("route", () -> cluster.routeRequests.get() > requestsBefore);
            CompletableFuture<SendReceipt> send = producer.sendAsync(MESSAGE);
            FakeCluster.await("tries", () -> cluster.routeRequests.get() > requestsBefore + 3);
            assertFalse(send.isDone());
            cluster.failOver();
            awaitPrompt(send);
        }
    }

    @Test
    void appliesPushedRouteChangeImmediately() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Waystation client = cluster.client(options(cluster));
            Producer producer = client.producer(producer());
            Consumer consumer =
                    client.consumer(
                            FakeCluster.consumer("CG").rebalanceMs(1_000_000), message -> {});
            producer.send(MESSAGE);
            FakeCluster.await("its queues", () -> reads(consumer, cluster.broker()));
            FakeBroker added = cluster.addBroker();
            FakeCluster.await(
                    "sends go there, too",
                    () -> {
                        producer.send(MESSAGE);
                        return !added.stored.isEmpty();
                    });
            FakeCluster.await("queues there", () -> reads(consumer, added));
        }
    }

    private static boolean reads(Consumer consumer, FakeBroker broker) {
        return consumer.assignment().stream()
                .anyMatch(queue -> queue.brokerName().equals(broker.name));
    }

    @Test
    void switchesAwayFromNameServerWithStaleRoute() throws Exception {
        try (FakeCluster partitioned = new FakeCluster(1);
                FakeCluster cluster = new FakeCluster(1)) {
            partitioned.broker().sendBehavior = header -> SendBehavior.NOT_MASTER;
            String both = partitioned.nameServer() + ";" + cluster.nameServer();
            int clients = 8;
            for (int i = 0; i < clients; i++) {
                // Each client picks its first name server at random, so with several clients some
                // are likely to start on the partitioned one.
                Waystation client = cluster.client(ClientOptions.of(both).routeRefreshMs(100_000));
                client.producer(producer()).sendAsync(MESSAGE).get(PROMPT_NS, TimeUnit.NANOSECONDS);
            }
            assertEquals(clients, cluster.broker().stored.size());
        }
    }

    @Test
    void failuresThatShareARequestMoveOnByOneNameServer() throws Exception {
        try (FakeCluster one = new FakeCluster(1);
                FakeCluster other = new FakeCluster(1);
                ClientCore core =
                        new ClientCore(
                                ClientOptions.of(one.nameServer() + ";" + other.nameServer())
                                        .connectTimeoutMs(600_000)
                                        .callTimeoutMs(600_000))) {
            for (int round = 0; round < 2; round++) {
                CompletableFuture<Void> delay = new CompletableFuture<>();
                one.routeDelay = delay;
                other.routeDelay = delay;
                core.routes().refreshAfterFailure(FakeCluster.TOPIC);
                core.routes().refreshAfterFailure(FakeCluster.TOPIC);
                CompletableFuture<TopicRoute> shared = core.routes().refresh(FakeCluster.TOPIC);
                delay.complete(null);
                shared.get(PROMPT_NS, TimeUnit.NANOSECONDS);
            }
            assertEquals(
                    List.of(1, 1), List.of(one.routeRequests.get(), other.routeRequests.get()));
        }
    }

    @Test
    void sendToAutoCreatedTopicFailsOver() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.autoCreatesTopics = true;
            cluster.broker().sendBehavior = header -> SendBehavior.NOT_MASTER;
            Producer producer = cluster.client(options(cluster)).producer(producer());
            CompletableFuture<SendReceipt> send = producer.sendAsync(Message.of("new", "body"));
            FakeCluster.await("tries", () -> cluster.broker().sendRequests.get() > 3);
            cluster.failOver();
            awaitPrompt(send);
        }
    }

    @Test
    void retriesWhenHungBrokerLeavesRoute() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer =
                    cluster.client(options(cluster).routeRefreshMs(100)).producer(producer());
            producer.send(MESSAGE);
            cluster.broker().sendBehavior = header -> SendBehavior.HANG;
            CompletableFuture<SendReceipt> send = producer.sendAsync(MESSAGE);
            FakeCluster.await("sent", () -> cluster.broker().sendRequests.get() == 2);
            cluster.failOver();
            awaitPrompt(send);
            assertTrue(send.join().resent());
        }
    }

    @Test
    void aBrokerThatTheTopicLeavesKeepsItsPendingRequests() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            FakeBroker left = cluster.broker();
            CompletableFuture<SendReceipt> send = hangSendAndMoveTopic(cluster, options(cluster));

            FakeCluster.await("probed or resent", () -> left.probes.get() > 0 || send.isDone());

            assertFalse(send.isDone());
            left.closeHungConnections();
            awaitPrompt(send);
        }
    }

    @Test
    void retriesWhenASilentBrokerGroupLeavesTheRoute() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.broker().answersProbes = false;
            awaitPrompt(hangSendAndMoveTopic(cluster, options(cluster).connectTimeoutMs(2_000)));
        }
    }

    private static CompletableFuture<SendReceipt> hangSendAndMoveTopic(
            FakeCluster cluster, ClientOptions options) {
        FakeBroker left = cluster.broker();
        Producer producer = cluster.client(options.routeRefreshMs(100)).producer(producer());
        left.sendBehavior = header -> SendBehavior.HANG;
        CompletableFuture<SendReceipt> send = producer.sendAsync(MESSAGE);
        FakeCluster.await("sent", () -> left.sendRequests.get() == 1);
        cluster.moveTopicToNewBroker();
        return send;
    }

    @Test
    void orderedSendsKeepOrderDuringFailover() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            Producer producer = cluster.client(options(cluster)).producer(producer());
            FakeBroker old = cluster.broker();
            old.sendBehavior =
                    header -> old.stored.size() < 10 ? SendBehavior.STORE : SendBehavior.NOT_MASTER;
            List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                sends.add(
                        producer.sendAsync(
                                Message.of(FakeCluster.TOPIC, "m" + i).withOrderingKey("key")));
            }
            FakeCluster.await("refused", () -> old.stored.size() >= 10);
            FakeBroker next = cluster.failOver();
            for (CompletableFuture<SendReceipt> send : sends) {
                send.get(PROMPT_NS, TimeUnit.NANOSECONDS);
            }
            List<String> bodies = new ArrayList<>();
            old.stored.forEach(stored -> bodies.add(stored.body()));
            next.stored.forEach(stored -> bodies.add(stored.body()));
            List<String> expected = new ArrayList<>();
            sends.forEach(send -> expected.add("m" + expected.size()));
            assertEquals(expected, bodies);
        }
    }

    @Test
    void aSendIsReportedAsResentAfterATimeWithoutMaster() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1)) {
            CompletableFuture<SendReceipt> send = loseResponseAndMaster(cluster);
            cluster.failOver();
            cluster.withoutMasters(false);

            assertTrue(send.get(PROMPT_NS, TimeUnit.NANOSECONDS).resent());
        }
    }

    @Test
    void anOutcomeStaysUnknownAfterATimeWithoutMaster() {
        try (FakeCluster cluster = new FakeCluster(1)) {
            CompletableFuture<SendReceipt> send = loseResponseAndMaster(cluster);
            cluster.failOver().sendBehavior = header -> SendBehavior.ILLEGAL;
            cluster.withoutMasters(false);

            CompletionException thrown = assertThrows(CompletionException.class, send::join);
            assertEquals(Failure.UNCERTAIN, Failures.of(thrown).failure());
        }
    }

    /** Returns a send whose only request had no response, and whose retries find no master. */
    private static CompletableFuture<SendReceipt> loseResponseAndMaster(FakeCluster cluster) {
        cluster.broker().sendBehavior = header -> SendBehavior.HANG;
        Waystation client = cluster.client(options(cluster).routeRefreshMs(20));
        CompletableFuture<SendReceipt> send = client.producer(producer()).sendAsync(MESSAGE);
        FakeCluster.await("the request", () -> cluster.broker().sendRequests.get() == 1);
        cluster.withoutMasters(true);
        awaitRoutes(cluster);
        cluster.broker().closeHungConnections();
        awaitRoutes(cluster);
        return send;
    }

    private static void awaitRoutes(FakeCluster cluster) {
        int requestsBefore = cluster.routeRequests.get();
        FakeCluster.await("routes", () -> cluster.routeRequests.get() > requestsBefore + 3);
    }

    @Test
    void anOrderedSendWaitsForAMasterAndKeepsItsQueue() throws Exception {
        try (FakeCluster cluster = new FakeCluster(2)) {
            Message message = Message.of(FakeCluster.TOPIC, "body").withOrderingKey("key");
            Producer producer =
                    cluster.client(options(cluster).routeRefreshMs(20)).producer(producer());
            SendReceipt first = producer.send(message);
            cluster.withoutMasters(true);
            cluster.brokers.forEach(
                    broker -> broker.sendBehavior = header -> SendBehavior.NOT_MASTER);
            awaitRoutes(cluster);
            CompletableFuture<SendReceipt> send = producer.sendAsync(message);
            awaitRoutes(cluster);
            assertFalse(send.isDone());
            cluster.brokers.forEach(broker -> broker.sendBehavior = header -> SendBehavior.STORE);
            cluster.withoutMasters(false);
            assertEquals(first.queue(), send.get(PROMPT_NS, TimeUnit.NANOSECONDS).queue());
        }
    }

    @Test
    void hungNameServerDelaysOnlyOneRequest() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                ServerSocket hanging = new ServerSocket()) {
            hanging.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String unresponsive = "127.0.0.1:" + hanging.getLocalPort();
            ClientOptions options =
                    ClientOptions.of(unresponsive + ";" + cluster.nameServer())
                            .connectTimeoutMs(5_000)
                            .callTimeoutMs(600_000);
            try (ClientCore core = new ClientCore(options)) {
                long startNs = System.nanoTime();
                for (int i = 0; i < 200; i++) {
                    core.nameServers()
                            .route(FakeCluster.TOPIC)
                            .get(PROMPT_NS, TimeUnit.NANOSECONDS);
                }
                assertTrue(
                        System.nanoTime() - startNs < PROMPT_NS,
                        "the unresponsive name server was tried repeatedly");
            }
        }
    }
}
