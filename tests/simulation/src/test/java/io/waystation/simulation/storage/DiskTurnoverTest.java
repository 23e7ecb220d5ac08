package io.waystation.simulation.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.Puller;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.simulation.cluster.MountedDisk;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Queue;
import javax.jms.Topic;

/**
 * Passes more traffic through nodes than their disks hold, with the default retention, beside
 * messages that must stay. The disks are real file systems.
 */
@Tag("full")
@Tag("simulation")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
public final class DiskTurnoverTest {
    private static final int NODES = 3;
    private static final int DISK_MIB = 96;
    private static final int SEGMENT_MIB = 2;
    private static final int TURNOVERS = Integer.getInteger("turnover.disks", 10);

    /** Three percent of the disk per second. A JMS send is not repeated, so none may be refused. */
    private static final long JMS_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(80);

    private static final int BODY_BYTES = 256 << 10;
    private static final Message TRAFFIC = Message.of("traffic", new byte[BODY_BYTES]);

    /** The settings of a node with a disk of about 100 MiB. */
    public static final Map<String, String> SETTINGS =
            Map.of(
                    "broker.defaultQueues", "1",
                    "store.segment.bytes", SEGMENT_MIB + "MB",
                    "store.lmdb.bytes", "524288",
                    "store.tail.bytes", "4MB",
                    "store.journal.fileBytes", "1MB",
                    "store.journal.bytesMax", "4MB",
                    "store.journal.diskReserveBytes", "1MB");

    private final List<MountedDisk> disks = new ArrayList<>();

    @AfterEach
    void unmount() throws IOException {
        for (MountedDisk disk : disks) {
            disk.close();
        }
    }

    @Test
    void scatteredMessagesOutlastTenDisksOfTrafficAndFailovers(@TempDir Path directory)
            throws Exception {
        try (EmbeddedCluster cluster = start(directory, EmbeddedCluster.Shape.LISTED, NODES);
                Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
                Producer producer = client.producer(ScatteredMessages.producerOptions("traffic"));
                ScatteredMessages scattered =
                        new ScatteredMessages(client, "waystation://" + cluster.nameServer())) {
            // Each kill holds the image of a disk in the shared heap, so the nodes pause together.
            cluster.detectFailuresSlowly();
            Puller consumer = client.puller("fast");
            for (int turnover = 1; turnover <= TURNOVERS; turnover++) {
                for (int mib = 0; mib < DISK_MIB; mib += SEGMENT_MIB) {
                    scattered.sendOneOfEachKind();
                    passSegment(producer, consumer);
                }

                if (turnover % 3 == 1) {
                    int master = awaitInSync(cluster);
                    cluster.nodes.get(master).kill();
                    passSegment(producer, consumer);
                    cluster.start(master);
                }
            }
            awaitInSync(cluster);
            restartLater(cluster, ScatteredMessages.DELAY);

            scattered.assertAllArrive();
            scattered.assertUnreadHaveNotMoved();
        }
    }

    @Test
    void anOfflineSubscriberWithAQuarterOfTheDiskStopsNobody(@TempDir Path directory)
            throws Exception {
        int messagesPerDisk = (DISK_MIB << 20) / BODY_BYTES;
        byte[] body = new byte[BODY_BYTES];
        new Random(1).nextBytes(body);
        try (EmbeddedCluster node = start(directory, EmbeddedCluster.Shape.STANDALONE, 1);
                JMSContext jms =
                        new WaystationConnectionFactory("waystation://" + node.nameServer())
                                .createContext()) {
            Topic events = jms.createTopic("EVENTS");
            jms.createSharedDurableConsumer(events, "offline").close();
            for (int i = 0; i < messagesPerDisk / 4; i++) {
                jms.createProducer().send(events, body);
            }

            Queue jobs = jms.createQueue("JOBS");
            JMSConsumer worker = jms.createConsumer(jobs);
            for (int i = 0; i < messagesPerDisk; i++) {
                jms.createProducer().send(jobs, body);
                assertArrayEquals(
                        body, worker.receiveBody(byte[].class, ScatteredMessages.WAIT_MS));
                LockSupport.parkNanos(JMS_INTERVAL_NS);
            }

            JMSConsumer subscriber = jms.createSharedDurableConsumer(events, "offline");
            for (int i = 0; i < messagesPerDisk / 4; i++) {
                assertArrayEquals(
                        body, subscriber.receiveBody(byte[].class, ScatteredMessages.WAIT_MS));
            }
        }
    }

    private EmbeddedCluster start(Path directory, EmbeddedCluster.Shape shape, int nodes)
            throws Exception {
        return new EmbeddedCluster(
                directory,
                shape,
                nodes,
                SETTINGS,
                home -> disks.add(new MountedDisk(home, DISK_MIB)));
    }

    /** Sends a segment's worth of messages, and consumes each at once. */
    private static void passSegment(Producer producer, Puller consumer) {
        for (int bytes = 0; bytes < SEGMENT_MIB << 20; bytes += BODY_BYTES) {
            SendReceipt sent = producer.send(TRAFFIC);

            assertFalse(consumer.pull(sent.queue(), sent.offset(), "*", 1, 0).messages().isEmpty());
            consumer.commit(sent.queue(), sent.offset() + 1);
        }
    }

    /** Waits until all replicas are in sync, and returns the index of the master's node. */
    private static int awaitInSync(EmbeddedCluster cluster) throws Exception {
        Callable<JsonNode> group = () -> cluster.nodes.getFirst().api().get("/broker-groups/g1");
        cluster.await(
                "all replicas to be in sync",
                () ->
                        !cluster.master().isEmpty()
                                && group.call()
                                        .path("replicas")
                                        .valueStream()
                                        .allMatch(replica ->
                                                replica.path("inSync").asBoolean()
                                                        && replica.path("electable").asBoolean()));
        List<String> names = cluster.nodes.stream().map(node -> node.id().value()).toList();
        return names.indexOf(group.call().path("master").asText());
    }

    private static void restartLater(EmbeddedCluster cluster, Duration time) throws Exception {
        cluster.nodes.forEach(EmbeddedNode::isolate);
        for (EmbeddedNode node : cluster.nodes) {
            node.stop();
            node.setClockOffset(time);
        }
        for (int node = 0; node < NODES; node++) {
            cluster.start(node);
        }
        awaitInSync(cluster);
    }
}
