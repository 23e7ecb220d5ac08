package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.BrokerTest;
import io.waystation.system.EachClient;
import io.waystation.system.EachVersion;
import io.waystation.system.OwnServer;
import io.waystation.system.Reading;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.Pulled;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.ServerKind;

import java.util.ArrayList;
import java.util.List;

/** Tests RocketMQ's legacy pull consumer on one queue. */
final class PullConsumerTest extends BrokerTest {
    private static final int COUNT = 30;

    @EachClient
    void pullsFromAnyOffsetUpToTheEnd(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = filledQueue(client, "");
        PullConsumer consumer = readable(client, queue, COUNT);

        Pulled middle = consumer.pull(queue, "*", 10, 5);
        assertEquals("FOUND", middle.status());
        assertEquals(numbers(10, 15), Reading.bodies(middle.messages()));
        assertEquals(15, middle.nextOffset());
        assertEquals(0, middle.minOffset());
        assertEquals(COUNT, middle.maxOffset());

        Pulled end = consumer.pull(queue, "*", COUNT, 5);
        assertEquals("NO_NEW_MSG", end.status());
        assertEquals(COUNT, end.nextOffset());
    }

    @EachClient
    void correctsAnOffsetBeyondTheEnd(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = filledQueue(client, "");
        Pulled beyond = readable(client, queue, COUNT).pull(queue, "*", COUNT + 100, 5);
        assertEquals("OFFSET_ILLEGAL", beyond.status());
        assertEquals(COUNT, beyond.nextOffset());
    }

    @EachClient
    void filtersByTag(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = filledQueue(client, "TagA");
        fill(client, queue, "TagB", COUNT);
        PullConsumer consumer = readable(client, queue, 2 * COUNT);

        List<Received> found = pullAll(consumer, queue, "TagB || TagC");
        assertEquals(numbers(0, COUNT), Reading.bodies(found));
        assertTrue(found.stream().allMatch(message -> message.tags().equals("TagB")));

        Pulled none = consumer.pull(queue, "TagC", 0, 32);
        assertEquals("NO_MATCHED_MSG", none.status());
        assertTrue(none.nextOffset() > 0, none::toString);
    }

    @EachClient
    void findsTheOffsetOfATime(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = filledQueue(client, "");
        PullConsumer consumer = readable(client, queue, COUNT);
        long last = Reading.queue(consumer, queue).getLast().storedMs();
        await().until(() -> System.currentTimeMillis() > last + 1);
        fill(client, queue, "", COUNT);
        await().until(() -> consumer.maxOffset(queue) == 2 * COUNT);

        assertEquals(COUNT, consumer.offsetAt(queue, last + 1));
        assertEquals(0, consumer.offsetAt(queue, 1));
    }

    @EachClient
    void hasNoOffsetBeforeTheFirstCommit(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        assertEquals(-1, readable(client, queue, 0).committed(queue));
    }

    @EachClient
    void keepsCommittedOffsets(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = filledQueue(client, "");
        PullConsumer consumer = readable(client, queue, COUNT);
        commit(consumer, queue, 7);
        assertEquals(7, consumer.committed(queue));
        consumer.close();
        assertEquals(7, client.pullConsumer(group).committed(queue));
    }

    @EachVersion
    @OwnServer
    void readsAndCommitsAsBeforeAfterKill(ClientVersion version) {
        QueueRef queue = filledQueue(connect(version), "TagA");
        commit(readable(connect(version), queue, COUNT), queue, 11);
        killServer();

        RocketClient client = connect(version);
        PullConsumer consumer = readable(client, queue, COUNT);
        assertEquals(0, consumer.minOffset(queue));
        assertEquals(COUNT, consumer.maxOffset(queue));
        assertEquals(11, consumer.committed(queue));
        assertEquals(numbers(0, COUNT), Reading.bodies(pullAll(consumer, queue, "TagA")));
        fill(client, queue, "TagB", COUNT);
        await().until(() -> consumer.maxOffset(queue) == 2 * COUNT);
        assertEquals(numbers(0, COUNT), Reading.bodies(pullAll(consumer, queue, "TagB")));
        commit(consumer, queue, 12);
        assertEquals(12, consumer.committed(queue));
    }

    private QueueRef filledQueue(RocketClient client, String tag) {
        QueueRef queue = emptyQueue(client);
        fill(client, queue, tag, COUNT);
        return queue;
    }

    /** Creates a consumer and waits until it sees at least {@code count} messages in the queue. */
    private PullConsumer readable(RocketClient client, QueueRef queue, int count) {
        PullConsumer consumer = client.pullConsumer(group);
        await().ignoreExceptions()
                .until(() ->
                        !consumer.queues(topic).isEmpty() && consumer.maxOffset(queue) >= count);
        return consumer;
    }

    /**
     * Commits a consumer offset. If the server is Apache RocketMQ, retries the commit, because
     * RocketMQ refuses a group's offsets until the consumer's first heartbeat.
     */
    private static void commit(PullConsumer consumer, QueueRef queue, long offset) {
        if (ServerKind.chosen() == ServerKind.WAYSTATION) {
            consumer.commit(queue, offset);
            return;
        }
        await().ignoreExceptions()
                .until(() -> {
                    consumer.commit(queue, offset);
                    return true;
                });
    }

    private static List<Received> pullAll(
            PullConsumer consumer, QueueRef queue, String expression) {
        List<Received> all = new ArrayList<>();
        long end = consumer.maxOffset(queue);
        for (long at = 0; at < end; ) {
            Pulled pulled = consumer.pull(queue, expression, at, 32);
            all.addAll(pulled.messages());
            at = pulled.nextOffset();
        }
        return all;
    }
}
