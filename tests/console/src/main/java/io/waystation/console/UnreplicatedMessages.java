package io.waystation.console;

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

import java.util.ArrayList;
import java.util.List;

/**
 * A test fixture that writes messages which only the first node stores, and then kills that node.
 * The third node must not host a replica. It stays up to preserve the controller's quorum and to
 * serve the console.
 */
final class UnreplicatedMessages {

    static final String TOPIC = "taken-alone";
    static final String FIRST = ConsoleCluster.NODES.getFirst();
    static final String SECOND = ConsoleCluster.NODES.get(1);

    private static final int COUNT = 20;
    private static final int PULLED_MAX = 32;

    private final ConsoleCluster cluster;

    UnreplicatedMessages(ConsoleCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Writes the messages to the first node while the second is down, kills the first, and restarts
     * the second.
     */
    void produce() {
        cluster.moveMasterTo(FIRST);
        cluster.run("config", "set", "group." + cluster.group() + ".minInSync=1");
        try (Waystation client = connect();
                Producer producer = client.producer(options())) {
            producer.send(Message.of(TOPIC, "known to both"));
            cluster.nodes().kill(SECOND);
            for (int i = 0; i < COUNT; i++) {
                producer.send(Message.of(TOPIC, "message " + i));
            }
        }
        cluster.nodes().kill(FIRST);
        cluster.nodes().start(List.of(SECOND), ConsoleCluster.TIMEOUT);
    }

    private Waystation connect() {
        return Waystation.connect(ClientOptions.of(cluster.nodes().nameServers()));
    }

    private static ProducerOptions options() {
        return ProducerOptions.group("console-test")
                .timeoutMs((int) ConsoleCluster.TIMEOUT.toMillis());
    }

    /** Returns whether the unreplicated messages have been quarantined. */
    boolean areQuarantined() {
        return cluster.query("quarantine", "list").toString().contains(TOPIC);
    }

    /**
     * Returns the bodies of all readable messages of the test topic. Reads are retried, because
     * they can fail just after a master election.
     */
    List<String> stored() {
        return Awaitility.await()
                .atMost(ConsoleCluster.TIMEOUT)
                .ignoreExceptionsInstanceOf(WaystationException.class)
                .until(this::read, _ -> true);
    }

    private List<String> read() {
        List<String> bodies = new ArrayList<>();
        try (Waystation client = connect()) {
            Puller puller = client.puller("console-test");
            for (MessageQueue queue : puller.queues(TOPIC)) {
                long offset = puller.minOffset(queue);
                long end = puller.maxOffset(queue);
                while (offset < end) {
                    PullResult pulled = puller.pull(queue, offset, "*", PULLED_MAX, 0);
                    pulled.messages().forEach(message -> bodies.add(message.text()));
                    offset = pulled.nextOffset();
                }
            }
            return bodies;
        }
    }
}
