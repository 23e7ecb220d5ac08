package io.waystation.broker.group.readers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.memory.MemoryGroupStore;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.LongStream;

/** Two broker groups that share the topic T, whose messages stay until they are consumed. */
final class ReaderSyncTest {
    private static final long MINUTE_MS = 60_000;

    private final GroupFixture first = start("first", new MemoryGroupStore());
    private final AnnouncedReaders announced = new AnnouncedReaders(first.environment);
    private GroupFixture second = start("second", new MemoryGroupStore());

    ReaderSyncTest() {
        connect(first);
        connect(second);
    }

    @Test
    void anOfflineReaderGetsEverythingFromABrokerGroupThatIsAddedLater() {
        send(first, 1);
        commit(first, "online", 1);
        commit(first, "offline", 1);
        advanceMs(5_000);

        send(second, 120);
        commit(second, "online", 120);
        advanceMs(10 * MINUTE_MS);
        assertEquals(120, second.bodies("T", 0).size());
        assertEquals(0, offset(second, "offline"));

        commit(second, "offline", 120);
        advanceMs(MINUTE_MS);
        assertEquals(0, second.bodies("T", 0).size());
    }

    @Test
    void aNewMasterKnowsTheReaderWithoutTheOtherGroup() {
        send(first, 1);
        commit(first, "offline", 1);
        send(second, 10);
        commit(second, "online", 10);
        advanceMs(5_000);

        second = start("second", second.store.withLogOnly());
        second.advanceMs(10 * MINUTE_MS);
        assertEquals(10, second.bodies("T", 0).size());
    }

    @Test
    void aConsumerThatIsStartingChoosesItsOwnStartInOldMessages() {
        send(first, 1);
        send(second, 10);
        advanceMs(2 * MINUTE_MS);
        commit(first, "starting", 1);
        commit(first, "partial", 1);
        advanceMs(20_000);
        assertEquals(-1, offset(second, "starting"));

        commit(second, "starting", 10);
        advanceMs(2 * MINUTE_MS);
        assertEquals(
                List.of(10L, 0L), List.of(offset(second, "starting"), offset(second, "partial")));
    }

    @Test
    void aReaderCountsEverywhereOneMinuteAfterItsFirstCommit() {
        send(first, 1);
        send(second, 10);
        advanceMs(2 * MINUTE_MS);
        // The commits fall on different moments between two repetitions of the announcements.
        for (int i = 0; i < 6; i++) {
            commit(first, "g" + i, 1);
            advanceMs(MINUTE_MS - 5_000);
            assertEquals(-1, offset(second, "g" + i));
            advanceMs(15_000);
            assertEquals(0, offset(second, "g" + i));
        }
    }

    @Test
    void aDeletedConsumerGroupDoesNotReturn() {
        sendAndCommitInBoth();
        for (GroupFixture group : List.of(first, second)) {
            group.engine.topics().deleteGroup("g", true, group.completion(""));
            advanceMs(3_000);
        }
        advanceMs(10 * MINUTE_MS);
        assertEquals(List.of(-1L, -1L), List.of(offset(first, "g"), offset(second, "g")));
    }

    @Test
    void aNewTopicDoesNotInheritTheReadersOfADeletedOne() {
        sendAndCommitInBoth();
        for (GroupFixture group : List.of(first, second)) {
            group.engine.topics().deleteTopic("T", group.completion(""));
            advanceMs(3_000);
            send(group, 1);
        }
        advanceMs(10 * MINUTE_MS);
        assertEquals(List.of(-1L, -1L), List.of(offset(first, "g"), offset(second, "g")));
    }

    @Test
    @Tag("full")
    @Tag("node")
    void aReaderKeepsItsMessagesWhileTheOffsetLimitLeavesItNoOffset() {
        send(second, 10);
        commit(second, "online", 10);
        long[] otherQueues = LongStream.range(0, 1_000).map(id -> (99L << 32) + id).toArray();
        for (int i = 0; i < 1_000; i++) {
            second.engine
                    .offsets()
                    .updateOffsets("g" + i, otherQueues, new long[1_000], second.completion(""));
            second.executor.run();
        }
        send(first, 1);
        commit(first, "offline", 1);
        advanceMs(6 * MINUTE_MS);
        assertEquals(-1, offset(second, "offline"));
        assertEquals(10, second.bodies("T", 0).size());

        second.engine.topics().deleteGroup("g0", true, second.completion(""));
        advanceMs(20_000);
        assertEquals(0, offset(second, "offline"));
        assertEquals(10, second.bodies("T", 0).size());
    }

    private void sendAndCommitInBoth() {
        for (GroupFixture group : List.of(first, second)) {
            send(group, 1);
            commit(group, "g", 1);
        }
        advanceMs(2 * MINUTE_MS);
    }

    private static GroupFixture start(String name, MemoryGroupStore store) {
        GroupFixture group =
                new GroupFixture(name, store, true, GroupSetup.Retention.FOREVER).started();
        group.setPolicy("T", "untilConsumed=5min");
        return group;
    }

    private void connect(GroupFixture group) {
        group.engine
                .readers()
                .connect(
                        announced, readers -> announced.add(group.engine.setup().group(), readers));
    }

    private void advanceMs(long ms) {
        for (long left = ms; left > 0; left -= 1_000) {
            first.advanceMs(1_000);
            second.advanceMs(1_000);
        }
    }

    private static void send(GroupFixture group, int count) {
        for (int i = 0; i < count; i++) {
            group.send("T", 0, "message");
        }
        group.executor.run();
    }

    private static void commit(GroupFixture group, String consumerGroup, long offset) {
        group.engine
                .offsets()
                .updateOffsets(
                        consumerGroup,
                        new long[] {queue(group)},
                        new long[] {offset},
                        group.completion(""));
        group.executor.run();
    }

    private static long offset(GroupFixture group, String consumerGroup) {
        return group.engine.view().offset(consumerGroup, queue(group));
    }

    private static long queue(GroupFixture group) {
        TopicSettings topic = group.engine.view().topic("T");
        return topic.queue(0);
    }
}
