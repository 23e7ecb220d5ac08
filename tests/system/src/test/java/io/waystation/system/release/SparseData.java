package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.Waystation;
import io.waystation.wire.body.MessageQueue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Messages in sparse segments. They were stored between those of a topic that was then purged, and
 * every replica has rewritten its segments around them. The nodes must have one broker group.
 */
record SparseData(Deployment nodes) {

    /** With these settings, a few megabytes fill several segments. */
    static final Map<String, String> SETTINGS =
            Map.of("store.segment.bytes", "1048576", "store.lmdb.bytes", "65536");

    private static final String SURVIVORS = "Survivors";
    private static final String PURGED = "Purged";
    private static final int ROUNDS = 40;
    private static final int PURGED_PER_ROUND = 20;
    static final int PURGED_MESSAGES = ROUNDS * PURGED_PER_ROUND;

    /** It is too short for the client to compress. */
    private static final String FILLER = "x".repeat(3_000);

    void write() throws Exception {
        try (Waystation client = nodes.connect();
                Producer producer = SampleTopic.producer(client)) {
            SampleTopic.create(client, SURVIVORS);
            SampleTopic.create(client, PURGED);
            for (int round = 0; round < ROUNDS; round++) {
                producer.send(Message.of(SURVIVORS, body(round)).withKey("key" + round));
                for (int i = 0; i < PURGED_PER_ROUND; i++) {
                    producer.send(Message.of(PURGED, FILLER));
                }
            }
        }
        nodes.run("retention", "purge", PURGED, "--yes", "--permanent");
        for (String node : nodes.nodes()) {
            Deployment.eventually().until(() -> hasSparseSegment(node));
        }
    }

    void verify() throws IOException {
        assertEquals(PURGED_MESSAGES, verifyMessages());
    }

    /** A restore skips offsets, so that the purged topic starts later. */
    void verifyRestored() throws IOException {
        assertTrue(verifyMessages() > 1L << 44);
    }

    /** Returns the first offset of the purged topic. */
    private long verifyMessages() throws IOException {
        for (String node : nodes.nodes()) {
            assertTrue(hasSparseSegment(node), node);
        }
        try (Waystation client = nodes.connect()) {
            List<ReceivedMessage> survivors = new SampleTopic(client, SURVIVORS).messages();
            assertEquals(
                    IntStream.range(0, ROUNDS).mapToObj(i -> i + " " + body(i)).toList(),
                    survivors.stream().map(each -> each.offset() + " " + each.text()).toList());
            assertEquals(
                    body(7), client.admin().messagesByKey(SURVIVORS, "key7", 1).getFirst().text());

            SampleTopic purged = new SampleTopic(client, PURGED);
            assertEquals(List.of(), purged.bodies());
            MessageQueue queue = purged.queues().getFirst();
            return client.puller("Reader").minOffset(queue);
        }
    }

    private static String body(int round) {
        return "survivor %02d".formatted(round);
    }

    /** A hyphen in its directory's name marks a segment as sparse. */
    private boolean hasSparseSegment(String node) throws IOException {
        Path group = nodes.cluster().home(node).resolve("data/groups/" + Deployment.GROUP);
        try (Stream<Path> segments = Files.list(group.resolve("segments"))) {
            return segments.anyMatch(segment -> segment.toFile().getName().contains("-"));
        }
    }
}
