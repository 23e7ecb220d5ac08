package io.waystation.benchmark.grpc;

import io.waystation.system.drill.GrpcCluster;
import io.waystation.system.drill.TestCluster;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.awaitility.Awaitility;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how long sends and receives pause when the master is killed, for a client with default
 * settings and the addresses of three nodes. Each client connects to a random node, so about one in
 * three loses its own node with the master.
 */
final class FailoverRun {
    private static final ClientServiceProvider CLIENTS = ClientServiceProvider.loadService();
    private static final String TOPIC = "T";
    private static final long SEND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private FailoverRun() {}

    static void run(int kills) throws Exception {
        try (GrpcCluster cluster = new GrpcCluster()) {
            cluster.start(TOPIC);
            for (int kill = 0; kill < kills; kill++) {
                String master = cluster.nodes().master();
                measure(cluster, master);
                cluster.restart(master);
            }
        }
    }

    private static void measure(GrpcCluster cluster, String master) throws Exception {
        ClientConfiguration configuration =
                ClientConfiguration.newBuilder().setEndpoints(cluster.endpoints()).build();
        Pauses sends = new Pauses();
        Pauses receives = new Pauses();
        try (Producer producer =
                        CLIENTS.newProducerBuilder()
                                .setClientConfiguration(configuration)
                                .setTopics(TOPIC)
                                .build();
                PushConsumer _ =
                        CLIENTS.newPushConsumerBuilder()
                                .setClientConfiguration(configuration)
                                .setConsumerGroup("G")
                                .setSubscriptionExpressions(Map.of(TOPIC, FilterExpression.SUB_ALL))
                                .setMessageListener(_ -> {
                                    receives.record();
                                    return ConsumeResult.SUCCESS;
                                })
                                .build()) {
            AtomicBoolean isDone = new AtomicBoolean();
            Thread sender = Thread.ofPlatform().daemon().start(() -> send(producer, sends, isDone));
            try {
                receives.awaitLongestSeconds();
                sends.awaitLongestSeconds();
                cluster.nodes().cluster().kill(master);
                System.out.printf(
                        "| Pause of sends and of receives | %.1f s, %.1f s | at most 2 s |%n",
                        sends.awaitLongestSeconds(), receives.awaitLongestSeconds());
            } finally {
                isDone.set(true);
                sender.join();
            }
        }
    }

    private static void send(Producer producer, Pauses sends, AtomicBoolean isDone) {
        while (!isDone.get()) {
            try {
                producer.send(
                        CLIENTS.newMessageBuilder()
                                .setTopic(TOPIC)
                                .setBody(new byte[1_024])
                                .build());
                sends.record();
            } catch (ClientException | RuntimeException e) {
                // A failed send is part of the pause.
            }
            LockSupport.parkNanos(SEND_INTERVAL_NS);
        }
    }

    /** The longest time between two events. Thread-safe. */
    private static final class Pauses {
        private final AtomicLong count = new AtomicLong();
        private final AtomicLong longestNs = new AtomicLong();
        private long lastNs = System.nanoTime();

        synchronized void record() {
            long nowNs = System.nanoTime();
            longestNs.accumulateAndGet(nowNs - lastNs, Math::max);
            lastNs = nowNs;
            count.incrementAndGet();
        }

        /** Waits for 200 more events, and returns the longest pause since the previous call. */
        double awaitLongestSeconds() {
            long target = count.get() + 200;
            Awaitility.await().atMost(TestCluster.LIMIT).until(() -> count.get() >= target);
            return longestNs.getAndSet(0) / 1e9;
        }
    }
}
