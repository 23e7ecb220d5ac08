package io.waystation.system.drill;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Plain, ordered and asynchronous producers and a push consumer of one RocketMQ version, with the
 * client's default timeouts and intervals. Thread-safe.
 */
final class DefaultClients implements AutoCloseable {
    private static final int TIMEOUT_MS = 3_000;
    private static final int REFRESH_MS = 30_000;

    private final RocketClient client;
    private final String version;
    private final Map<String, BiFunction<String, String, Sent>> senders = new TreeMap<>();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final List<Long> pausesMs = new ArrayList<>();
    private long receivedNs;
    private boolean isConsuming;

    DefaultClients(ClientVersion release, String nameServers) {
        client = release.connect(nameServers);
        version = release.name();
        Producer plain = producer("plain");
        Producer ordered = producer("ordered");
        Producer async = producer("async");
        senders.put(version + " plain", (topic, body) -> plain.send(Outgoing.of(topic, body)));
        senders.put(
                version + " ordered",
                (topic, body) -> ordered.sendSelected(Outgoing.of(topic, body), 0));
        senders.put(
                version + " async",
                (topic, body) -> async.sendAsync(Outgoing.of(topic, body)).join());
    }

    private Producer producer(String kind) {
        ProducerOptions options =
                ProducerOptions.of(version + "-" + kind).timeoutMs(TIMEOUT_MS).pollMs(REFRESH_MS);
        return ScopedValue.where(RocketClient.DEFAULT_TIMING, true)
                .call(() -> client.producer(options));
    }

    /** Returns the producers by name. Each takes a topic and a body. */
    Map<String, BiFunction<String, String, Sent>> senders() {
        return senders;
    }

    /** Starts the consumer of an existing topic, unless it runs. */
    void consume(String topic) {
        consume(PushOptions.of(version, topic));
    }

    /** Starts the consumer with RocketMQ's default start, the end of the topic. */
    void consumeFromLast(String topic) {
        consume(PushOptions.of(version, topic).from(PushOptions.StartFrom.LAST));
    }

    private synchronized void consume(PushOptions options) {
        if (!isConsuming) {
            isConsuming = true;
            ScopedValue.where(RocketClient.DEFAULT_TIMING, true)
                    .run(() -> client.pushConsumer(options, this::record));
        }
    }

    private synchronized boolean record(Received message) {
        long nowNs = System.nanoTime();
        long pauseMs = TimeUnit.NANOSECONDS.toMillis(nowNs - receivedNs);
        if (!received.isEmpty() && pauseMs >= 1_000) {
            pausesMs.add(pauseMs);
        }
        receivedNs = nowNs;
        received.add(message.body());
        return true;
    }

    Set<String> received() {
        return received;
    }

    synchronized String describePauses() {
        if (received.isEmpty()) {
            return version + " received nothing";
        }
        // A pause that has not ended is not in the list.
        return "%s deliveries paused for a second or more, in ms: %s; the last was %d ms ago"
                .formatted(
                        version,
                        pausesMs,
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - receivedNs));
    }

    @Override
    public void close() {
        client.close();
    }
}
