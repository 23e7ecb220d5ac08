package io.waystation.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.memory.MemoryGroupStore;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;

/** What a group refuses or holds back, and that it goes on by itself. */
final class GroupLimitsTest {
    private final GroupFixture group = new GroupFixture();

    @Test
    void smallBatchesDoNotGatherBehindAcknowledgedOnes() {
        group.started();
        group.store.log().hold(true);
        for (int i = 0; i < 10; i++) {
            group.send("T", 0, "m" + i);
            group.executor.run();
            group.listener().onAcknowledged(group.store.log().bounds().endPosition());
            group.executor.run();
        }
        assertEquals(10, group.engine.status().uncommittedBatches());
        assertEquals("stored T/0@9", group.takeTold().getLast());
    }

    @Test
    void nobodyGathersBehindWhatIsInDoubt() {
        group.started();
        group.store.log().hold(true);
        for (int i = 0; i < 10; i++) {
            group.send("T", 0, "m" + i);
            group.executor.run();
        }
        assertEquals(2, group.engine.status().uncommittedBatches());
        group.listener().onDoubt("cut off");
        group.executor.run();
        assertEquals(3, group.engine.status().uncommittedBatches());
        group.send("T", 0, "m10");
        group.executor.run();
        assertEquals(4, group.engine.status().uncommittedBatches());
    }

    @Test
    void refusesWhatIsInDoubtAndAppliesItWhenItCommits() {
        group.holdWhatIsProposed();
        group.listener().onDoubt("too few");
        group.executor.run();
        assertEquals(List.of("refused IN_DOUBT", "group refused IN_DOUBT"), group.takeTold());
        group.listener().onCommitted(group.store.log().bounds().lastIndex());
        group.executor.run();
        assertEquals(List.of("a", "b"), group.bodies("T", 0));
        assertFalse(group.takeTold().contains("stored T/0@1"));
    }

    @Test
    void refusesSendsThatCannotBe() {
        GroupFixture strict =
                new GroupFixture(new MemoryGroupStore(), false, GroupSetup.Retention.FOREVER)
                        .started();
        strict.engine.putTopic(
                new TopicSettings("RO", 0, 2, 2, TopicSettings.READ, 0, false),
                strict.topicReply());
        strict.engine.putTopic(new TopicSettings("T", 0, 2, 2, 6, 0, false), strict.topicReply());
        strict.executor.run();
        strict.takeTold();
        strict.send("absent", 0, "a");
        strict.send("RO", 0, "a");
        strict.send("T", 2, "a");
        strict.send("T", 0, "x".repeat(17 << 20));
        strict.executor.run();
        assertEquals(
                List.of(
                        "refused TOPIC_UNKNOWN",
                        "refused NO_PERMISSION",
                        "refused QUEUE_OUT_OF_RANGE",
                        "refused TOO_LARGE"),
                strict.takeTold());
    }

    @Test
    void refusesAtOnceWhenTooMuchIsQueued() {
        group.started();
        group.takeTold();
        group.executor.tasksMax(2);
        group.send("T", 0, "a");
        group.send("T", 0, "b");
        group.send("T", 0, "c");
        assertEquals(List.of("refused BUSY"), group.takeTold());
        group.executor.run();
        assertEquals(List.of("made T", "stored T/0@0", "stored T/0@1"), group.takeTold());
    }

    @Test
    void refusesAtOnceWhenTooManyBytesAreQueued() {
        group.started();
        group.takeTold();
        String large = "x".repeat(4 << 20);
        for (int i = 0; i < 17; i++) {
            group.send("T", 0, large);
        }
        assertEquals(2, group.takeTold().size());
    }

    @Test
    void holdsSendsBackWhileTooMuchIsUncommitted() {
        group.started();
        group.takeTold();
        group.store.log().hold(true);
        String large = "x".repeat(4 << 20);
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 12; i++) {
                group.send("T", 0, large);
            }
            group.executor.run();
        }
        assertTrue(group.engine.status().uncommittedBatches() <= 17);
        group.store.log().flush();
        group.executor.run();
        group.store.log().flush();
        group.executor.run();
        assertEquals(24, group.takeTold().stream().filter(t -> t.startsWith("stored")).count());
    }

    @Test
    void refusesSendsWhenTooManyBytesAreHeldBack() {
        group.started();
        group.takeTold();
        group.store.log().hold(true);
        ByteBuffer body = ByteBuffer.allocate(4 << 20);
        for (int i = 0; i < 33; i++) {
            group.send("T", 0, List.of(new MessageDraft(body, ByteBuffer.allocate(0))));
            group.executor.run();
        }
        assertEquals(List.of("refused BUSY"), group.takeTold());
    }

    @Test
    void hearsOfCommitsThoughTheQueueIsFull() {
        group.started();
        group.store.log().hold(true);
        group.send("T", 0, "a");
        group.executor.run();
        group.takeTold();
        group.executor.tasksMax(0);
        group.store.log().flush();
        group.executor.run();
        assertEquals(List.of(), group.takeTold());
        group.pass(1_000);
        assertEquals(List.of("made T", "stored T/0@0"), group.takeTold());
    }

    @Test
    void refusesWhileTheDiskIsAlmostFullAndGoesOnByItself() {
        group.started();
        group.send("T", 0, "a");
        group.executor.run();
        group.takeTold();
        group.disk(new DiskUsage(100_000, 4_000));
        group.pass(1_000);
        group.send("T", 0, "b");
        group.executor.run();
        assertEquals(List.of("refused DISK_FULL"), group.takeTold());
        assertEquals(List.of("a"), group.bodies("T", 0));
        group.disk(new DiskUsage(100_000, 50_000));
        group.pass(1_000);
        group.send("T", 0, "c");
        group.executor.run();
        assertEquals(List.of("stored T/0@1"), group.takeTold());
    }

    @Test
    void refusesIllegalTopicsAndQueueCounts() {
        group.started();
        group.takeTold();
        group.engine.putTopic(new TopicSettings("a b", 0, 1, 1, 6, 0, false), group.topicReply());
        group.engine.putTopic(
                new TopicSettings("T", 0, 1, 1_000_000, 6, 0, false), group.topicReply());
        group.executor.run();
        assertEquals(
                List.of("topic refused TOPIC_ILLEGAL", "topic refused INVALID"), group.takeTold());
    }
}
