package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.BrokerTest;
import io.waystation.system.EachClient;
import io.waystation.system.EachVersion;
import io.waystation.system.OwnServer;
import io.waystation.system.Reading;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.LiteConsumer;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Tests the lite pull consumer, with subscribed topics and with assigned queues. */
final class LitePullTest extends BrokerTest {
    private static final int COUNT = 30;
    private static final long POLL_MS = 500;

    /** The time to wait for messages after a seek before the seek is considered lost. */
    private static final long SEEK_TIMEOUT_MS = 10_000;

    @EachClient
    void subscribedPollsEveryMessage(ClientVersion version) {
        RocketClient client = connect(version);
        fill(client, emptyQueue(client), "", COUNT);
        List<Received> polled = poll(client.subscribed(group, topic, "*"), COUNT + 1);
        assertEquals(
                numbers(0, COUNT),
                Reading.bodies(polled).stream()
                        .filter(body -> !body.equals("creates the topic"))
                        .toList());
    }

    @EachClient
    void subscribedPollsOnlyItsTags(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        fill(client, queue, "TagA", COUNT);
        fill(client, queue, "TagB", 5);
        List<Received> polled = poll(client.subscribed(group, topic, "TagB"), 5);
        assertEquals(numbers(0, 5), Reading.bodies(polled));
    }

    @EachClient
    void assignedSeeksAndPolls(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        fill(client, queue, "", COUNT);
        LiteConsumer consumer = client.assigned(group, List.of(queue), "*");
        // All messages are polled before the seek, because the client may still deliver a response
        // that was in flight during a seek.
        assertEquals(numbers(0, COUNT), Reading.bodies(poll(consumer, COUNT)));

        List<Received> fromTwenty = seekAndPoll(consumer, it -> it.seek(queue, 20), COUNT - 20);
        assertEquals(numbers(20, COUNT), Reading.bodies(fromTwenty));
        List<Received> again = seekAndPoll(consumer, it -> it.seekToBegin(queue), COUNT);
        assertEquals(numbers(0, COUNT), Reading.bodies(again));
        consumer.seekToEnd(queue);
        fill(client, queue, "", 3);
        assertEquals(numbers(0, 3), Reading.bodies(poll(consumer, 3)));
    }

    @EachClient
    void assignedPollsOnlyItsTags(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        fill(client, queue, "TagA", COUNT);
        fill(client, queue, "TagB", 5);
        LiteConsumer consumer = client.assigned(group, List.of(queue), "TagB");
        assertEquals(numbers(0, 5), Reading.bodies(poll(consumer, 5)));
    }

    @EachClient
    void resumesAtCommittedOffset(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        fill(client, queue, "", COUNT);
        commitUpTo(client, queue, 10);
        LiteConsumer next = client.assigned(group, List.of(queue), "*");
        assertEquals(numbers(10, COUNT), Reading.bodies(poll(next, COUNT - 10)));
        assertEquals(10, next.committed(queue));
    }

    @EachVersion
    @OwnServer
    void resumesAtCommittedOffsetAfterKill(ClientVersion version) {
        QueueRef queue = emptyQueue(connect(version));
        fill(connect(version), queue, "", COUNT);
        commitUpTo(connect(version), queue, 10);
        killServer();

        RocketClient client = connect(version);
        LiteConsumer consumer = client.assigned(group, List.of(queue), "*");
        assertEquals(numbers(10, COUNT), Reading.bodies(poll(consumer, COUNT - 10)));
        List<Received> fromFive = seekAndPoll(consumer, it -> it.seek(queue, 5), COUNT - 5);
        assertEquals(numbers(5, COUNT), Reading.bodies(fromFive));
        fill(client, queue, "TagB", 5);
        LiteConsumer subscribed = client.subscribed("G-other-" + group, topic, "TagB");
        assertEquals(numbers(0, 5), Reading.bodies(poll(subscribed, 5)));
    }

    private void commitUpTo(RocketClient client, QueueRef queue, long offset) {
        LiteConsumer consumer = client.assigned(group, List.of(queue), "*");
        poll(consumer, COUNT);
        consumer.commit(queue, offset);
        // Poll until the offset is stored on the server, because the client commits without waiting
        // for a response.
        PullConsumer tool = client.pullConsumer(group);
        await().until(() -> tool.committed(queue) == offset);
        tool.close();
        consumer.close();
    }

    /**
     * Seeks and polls {@code count} messages. Repeats the seek if nothing arrives, because
     * RocketMQ's client loses a seek that races with the start of one of its pulls.
     */
    private static List<Received> seekAndPoll(
            LiteConsumer consumer, Consumer<LiteConsumer> seek, int count) {
        List<Received> all = new ArrayList<>();
        await().until(() -> {
            seek.accept(consumer);
            all.addAll(consumer.poll(SEEK_TIMEOUT_MS));
            return !all.isEmpty();
        });
        all.addAll(poll(consumer, count - all.size()));
        return all;
    }

    /**
     * Polls until {@code count} messages have arrived, and returns them in the order of arrival.
     */
    private static List<Received> poll(LiteConsumer consumer, int count) {
        List<Received> all = new ArrayList<>();
        await().until(() -> {
            all.addAll(consumer.poll(POLL_MS));
            return all.size() >= count;
        });
        return all;
    }
}
