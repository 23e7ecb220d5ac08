package io.waystation.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.LiteConsumer;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The lite pull consumer, subscribed and assigned. */
final class LitePullTest extends ClientTest {
    private static final int COUNT = 30;
    private static final long POLL_MS = 500;

    /** Far longer than a move takes on a busy machine. */
    private static final long MOVE_MS = 10_000;

    @EachClient
    void subscribedPollsEveryMessage(ClientVersion version) {
        RocketClient client = connect(version);
        fill(client, emptyQueue(client), "", COUNT);
        List<Received> polled = poll(client.subscribed(group, topic, "*"), COUNT + 1);
        assertEquals(
                numbers(0, COUNT),
                Reading.bodies(polled).stream()
                        .filter(body -> !body.equals("makes the topic"))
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
        // The client may still hand out an answer that was under way while it moved.
        assertEquals(numbers(0, COUNT), Reading.bodies(poll(consumer, COUNT)));

        List<Received> fromTwenty = moveAndPoll(consumer, it -> it.seek(queue, 20), COUNT - 20);
        assertEquals(numbers(20, COUNT), Reading.bodies(fromTwenty));
        List<Received> again = moveAndPoll(consumer, it -> it.seekToBegin(queue), COUNT);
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
    void goesOnAtItsCommittedOffset(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        fill(client, queue, "", COUNT);
        commitUpTo(client, queue, 10);
        LiteConsumer next = client.assigned(group, List.of(queue), "*");
        assertEquals(numbers(10, COUNT), Reading.bodies(poll(next, COUNT - 10)));
        assertEquals(10, next.committed(queue));
    }

    @EachVersion
    @SharesRestart
    void goesOnAtItsCommittedOffsetAfterKill(ClientVersion version) {
        QueueRef queue = emptyQueue(connect(version));
        fill(connect(version), queue, "", COUNT);
        commitUpTo(connect(version), queue, 10);
        killServer();

        RocketClient client = connect(version);
        LiteConsumer consumer = client.assigned(group, List.of(queue), "*");
        assertEquals(numbers(10, COUNT), Reading.bodies(poll(consumer, COUNT - 10)));
        List<Received> fromFive = moveAndPoll(consumer, it -> it.seek(queue, 5), COUNT - 5);
        assertEquals(numbers(5, COUNT), Reading.bodies(fromFive));
        fill(client, queue, "TagB", 5);
        LiteConsumer subscribed = client.subscribed("G-other-" + group, topic, "TagB");
        assertEquals(numbers(0, 5), Reading.bodies(poll(subscribed, 5)));
    }

    private void commitUpTo(RocketClient client, QueueRef queue, long offset) {
        LiteConsumer consumer = client.assigned(group, List.of(queue), "*");
        poll(consumer, COUNT);
        // The client sends it without waiting for an answer.
        PullConsumer tool = client.pullConsumer(group);
        await().until(
                        () -> {
                            consumer.commit(queue, offset);
                            return tool.committed(queue) == offset;
                        });
        tool.close();
        consumer.close();
    }

    /**
     * Moves the consumer and polls. It is moved again when nothing comes: the client forgets a move
     * that meets the first steps of one of its pulls.
     */
    private static List<Received> moveAndPoll(
            LiteConsumer consumer, Consumer<LiteConsumer> move, int count) {
        List<Received> all = new ArrayList<>();
        await().until(
                        () -> {
                            move.accept(consumer);
                            all.addAll(consumer.poll(MOVE_MS));
                            return !all.isEmpty();
                        });
        all.addAll(poll(consumer, count - all.size()));
        return all;
    }

    /** Polls until so many messages have come; in order of queue and offset. */
    private static List<Received> poll(LiteConsumer consumer, int count) {
        List<Received> all = new ArrayList<>();
        await().until(
                        () -> {
                            all.addAll(consumer.poll(POLL_MS));
                            return all.size() >= count;
                        });
        return all;
    }
}
