package io.waystation.system.drill;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.wire.body.MessageQueue;

import org.awaitility.Awaitility;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Sends numbered messages in the background, and checks that each acknowledged one is stored. */
public final class AcknowledgedMessages implements AutoCloseable {
    private static final String GROUP = "acknowledged";
    private static final int MESSAGES_MAX = 20_000;
    private static final long INTERVAL_MS = 100;

    private final String topic;
    private final Function<String, ClientOptions> options;
    private final Map<String, String> groupByBody = new ConcurrentHashMap<>();
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();

    // The following fields are confined to the sender's thread while it runs.
    private Waystation client;
    private Producer producer;
    private int sent;

    public AcknowledgedMessages(String nameServers, String topic) {
        this(nameServers, topic, ClientOptions::of);
    }

    /**
     * Starts sending messages to a topic in the background.
     *
     * @param options a function that builds the client options from the name server addresses
     */
    public AcknowledgedMessages(
            String nameServers, String topic, Function<String, ClientOptions> options) {
        this.options = options;
        this.topic = topic;
        client = Waystation.connect(options.apply(nameServers));
        producer = client.producer(ProducerOptions.group(GROUP));
        var _ = sender.scheduleWithFixedDelay(this::send, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void send() {
        String body = "message " + sent++;
        try {
            if (sent <= MESSAGES_MAX) {
                groupByBody.put(body, producer.send(Message.of(topic, body)).queue().brokerName());
            }
        } catch (WaystationException unacknowledged) {
            // An unacknowledged message may or may not be stored, so it is not checked.
        }
    }

    /** Continues with a new client, like an application that restarts with new options. */
    public void reconnect(String nameServers) {
        CompletableFuture.runAsync(
                        () -> {
                            client.close();
                            client = Waystation.connect(options.apply(nameServers));
                            producer = client.producer(ProducerOptions.group(GROUP));
                        },
                        sender)
                .join();
    }

    /** Returns the bodies of the messages that have been acknowledged so far. */
    public Set<String> acknowledged() {
        return new TreeSet<>(groupByBody.keySet());
    }

    /** Waits until the given broker group has acknowledged one more message. */
    public void awaitMoreIn(String group) {
        int before = Collections.frequency(groupByBody.values(), group);
        Awaitility.await("a message in " + group)
                .atMost(TestCluster.LIMIT)
                .until(() -> Collections.frequency(groupByBody.values(), group) > before);
    }

    /**
     * Returns the bodies of the acknowledged messages that are missing when a new client reads the
     * topic through the given name servers.
     */
    public Set<String> missing(String nameServers) {
        Set<String> missing = acknowledged();
        try (Waystation reader = Waystation.connect(options.apply(nameServers))) {
            Puller puller = reader.puller("verifier");
            for (MessageQueue queue : puller.queues(topic)) {
                for (long offset = 0, end = puller.maxOffset(queue); offset < end; ) {
                    PullResult result = puller.pull(queue, offset, "*", 1_000, 0);
                    result.messages().forEach(message -> missing.remove(message.text()));
                    offset = result.nextOffset();
                }
            }
        }
        return missing;
    }

    @Override
    public void close() {
        sender.close();
        client.close();
    }
}
