package io.waystation.broker.group.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.pop.PopCommand;
import io.waystation.broker.group.pop.PopFixture;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/**
 * Tests the start offset of consumer groups that consume from the last offset, in a log larger than
 * 4 GiB.
 */
final class StartOffsetTest extends PopFixture {
    @Test
    void popDeliversTheFirstMessagesOfAddedQueues() {
        writeToOtherTopics();
        resize(1);
        assertEquals(List.of(), popFromLast());
        resize(4);
        for (int queue = 1; queue < 4; queue++) {
            group.send("T", queue, queue + "a", queue + "b");
        }
        group.executor.run();
        assertEquals(List.of("1a", "1b", "2a", "2b", "3a", "3b"), popFromLast());
    }

    @Test
    void popDeliversTheFirstMessagesOfANewTopic() {
        writeToOtherTopics();
        sendToOneQueue("a");
        assertEquals(List.of("a"), popFromLast());
    }

    @Test
    void popMissesNothingAfterItHasPolledAnEmptyTopic() {
        resize(1);
        assertEquals(List.of(), popFromLast());
        resize(2);
        group.send("T", 0, "a");
        group.send("T", 1, "b");
        writeToOtherTopics();
        assertEquals(List.of("a", "b"), popFromLast());
    }

    @Test
    void theFirstReaderOfAnOldTopicGetsWhatWasKeptForIt() {
        sendToOneQueue("old");
        writeToOtherTopics();
        assertEquals(List.of("old"), popFromLast());
    }

    @Test
    void aFurtherGroupSkipsTheHistoryOfAnOldTopic() {
        sendToOneQueue("old");
        group.engine
                .offsets()
                .updateOffsets("first", new long[] {queue()}, new long[] {0}, group.completion(""));
        writeToOtherTopics();
        assertEquals(List.of(), popFromLast());
        sendToOneQueue("new");
        assertEquals(List.of("new"), popFromLast());
    }

    @Test
    void aPurgedTopicBeginsAnew() {
        sendToOneQueue("purged");
        purgeBefore(Long.MAX_VALUE);
        sendToOneQueue("later");
        assertEquals(List.of("later"), popFromLast());
    }

    @Test
    void whatAPurgeHasLeftIsHistory() {
        sendToOneQueue("purged");
        long position = group.store.appliedPosition();
        sendToOneQueue("left");
        purgeBefore(position);
        assertEquals(List.of(), popFromLast());
    }

    @Test
    void pullConsumersOfATopicGetAnOffsetInAddedQueues() {
        sendToOneQueue("a");
        group.engine
                .offsets()
                .updateOffsets("g", new long[] {queue()}, new long[] {1}, group.completion(""));
        resize(2);
        assertEquals(Map.of(queue(), 1L, queue() + 1, 0L), group.engine.view().offsets("g"));

        group.send("T", 1, "b");
        group.engine
                .offsets()
                .updateOffsets("g", new long[] {queue() + 1}, new long[] {1}, group.completion(""));
        resize(1);
        resize(2);
        assertEquals(1, group.engine.view().offset("g", queue() + 1), "an existing offset stays");
    }

    @Test
    void addedQueuesFollowOffsetChangesThatAreNotCommittedYet() {
        sendToOneQueue("a");
        long[] queues = {queue()};
        group.engine
                .offsets()
                .updateOffsets("deleted", queues, new long[] {1}, group.completion(""));
        group.executor.run();

        group.engine.topics().deleteGroup("deleted", true, group.completion(""));
        group.engine.offsets().updateOffsets("new", queues, new long[] {1}, group.completion(""));
        group.engine.offsets().updateOffsetAsync("noted", queue(), 1);
        group.engine
                .topics()
                .putTopic(new TopicSettings("T", 0, 2, 2, 6, 0, false), group.topicReply());
        group.executor.run();

        assertEquals(Map.of(), group.engine.view().offsets("deleted"));
        assertEquals(0, group.engine.view().offset("new", queue() + 1));
        assertEquals(0, group.engine.view().offset("noted", queue() + 1));
    }

    @Test
    void anOffsetInARemovedQueueStillMarksAConsumerOfTheTopic() {
        resize(4);
        group.engine
                .offsets()
                .updateOffsets("g", new long[] {queue() + 3}, new long[] {0}, group.completion(""));
        resize(1);
        resize(2);
        assertEquals(0, group.engine.view().offset("g", queue() + 1));
    }

    private void purgeBefore(long position) {
        group.advanceMs(1_000);
        group.engine.retention().policies().purge("T", position, "ann", true, group.reply("purge"));
        group.executor.run();
    }

    private void writeToOtherTopics() {
        group.executor.run();
        group.store.skip(4_200L << 20);
        restart(group.store);
    }

    private void resize(int queues) {
        group.executor.run();
        group.engine
                .topics()
                .putTopic(
                        new TopicSettings("T", 0, queues, queues, 6, 0, false), group.topicReply());
        group.executor.run();
    }

    private List<String> popFromLast() {
        PopCommand.Parameters parameters =
                new PopCommand.Parameters(
                        "g",
                        "T",
                        "%RETRY%g_T",
                        PopCommand.ANY_QUEUE,
                        32,
                        1 << 20,
                        INVISIBLE_MS,
                        false,
                        false,
                        0);
        return pop(parameters).bodies.stream().sorted().toList();
    }
}
