package io.waystation.broker.group.pending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.spi.Term;
import io.waystation.spi.log.EntryKind;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

final class TimerTest {
    private GroupFixture group = new GroupFixture();

    @BeforeEach
    void start() {
        group.started();
        group.drainEvents();
    }

    @Test
    void deliversMessageAtDueTime() {
        sendIn(2_500, "later");
        assertEquals(List.of("made T", "stored T/1@0"), group.drainEvents());
        group.advanceMs(2_499);
        assertEquals(List.of(), group.bodies("T", 1), "not early");
        group.advanceMs(1);
        assertEquals(List.of("later"), group.bodies("T", 1), "not late");
        group.advanceMs(100_000);
        assertEquals(List.of("later"), group.bodies("T", 1), "once");
        assertNonePending();
    }

    @Test
    void setsAsideAMessageThatCannotBeProcessedAndDeliversTheOthers() {
        sendIn(500, "before");
        // Nine bytes is not a valid length for a host address, so the stored message cannot be
        // decoded.
        MessageDraft broken = GroupFixture.draft("broken", "").born(1, ByteBuffer.allocate(9));
        group.send("T", 1, List.of(broken.deliverAt(group.environment.clock().wallMs() + 500)));
        sendIn(500, "after");
        group.drainEvents();
        assertThrows(RuntimeException.class, () -> group.advanceMs(500));
        group.advanceMs(5_000);
        assertEquals(List.of("unreadable"), group.drainEvents());
        assertEquals(List.of("before", "after"), group.bodies("T", 1));
    }

    @Test
    @SuppressWarnings("NullAway")
    void deliversAfterAPeriodicTaskHasFailed() {
        sendIn(5_000, "later");
        group.disk(null);
        assertThrows(RuntimeException.class, () -> group.advanceMs(1_000));
        group.disk(DiskUsage.UNLIMITED);
        group.advanceMs(4_000);
        assertEquals(List.of("later"), group.bodies("T", 1));
    }

    @Test
    void deliversOriginalMessageWithNewPositionAndStoreTime() {
        ByteBuffer host = ByteBuffer.allocate(20).put(15, (byte) 1).putInt(16, 99);
        MessageDraft draft =
                GroupFixture.draft("body", "TAGS" + (char) 1 + "A")
                        .checked(4711)
                        .flagged(7, 1)
                        .born(123, host)
                        .reconsumed(2)
                        .tagged("A".hashCode())
                        .keyed(new long[] {KeyHash.of("T", "k")}, 1)
                        .deliverAt(group.environment.wallMs() + 1_000);
        group.send("T", 2, List.of(draft));
        group.executor.run();
        long timerPosition = draft.position();
        assertEquals(0, draft.queueOffset());
        group.advanceMs(1_000);
        StoredMessage message = group.messages("T", 2).getFirst();
        assertEquals("T", message.topic());
        assertEquals(2, message.queueId());
        assertEquals(4711, message.bodyCrc());
        assertEquals(7, message.flag());
        assertEquals(123, message.bornTimestamp());
        assertEquals(99, message.bornHost().port());
        assertEquals(2, message.reconsumeTimes());
        assertEquals("A", message.property("TAGS"));
        assertEquals("DefaultCluster", message.property("CLUSTER"));
        assertEquals(group.environment.wallMs(), message.storeTimestamp());
        assertTrue(message.physicalOffset() > timerPosition);
        List<Long> byKey = new ArrayList<>();
        group.engine.view().finder().byKey(KeyHash.of("T", "k"), 0, Long.MAX_VALUE, byKey::add);
        assertEquals(
                List.of(message.physicalOffset()),
                byKey,
                "only the delivered copy is indexed by key");
    }

    @Test
    void deliversOverdueMessageImmediately() {
        sendIn(0, "now");
        sendIn(-5_000, "past");
        assertEquals(List.of("now", "past"), group.bodies("T", 1));
        assertNonePending();
    }

    @Test
    void deliversInDueOrderRegardlessOfSendOrder() {
        for (int second : new int[] {5, 1, 4, 2, 3}) {
            sendIn(second * 1_000L, "after " + second);
        }
        group.advanceMs(3_000);
        assertEquals(List.of("after 1", "after 2", "after 3"), group.bodies("T", 1));
        group.advanceMs(2_000);
        assertEquals(5, group.bodies("T", 1).size());
    }

    @Test
    void deliversMoreThanItHoldsInMemory() {
        int count = 20_000;
        for (int i = count; i > 0; i--) {
            group.send("T", 1, List.of(dueIn(10_000 + i, "m" + i)));
            if (i % 100 == 0) {
                group.executor.run();
            }
        }
        group.executor.run();
        group.advanceMs(20_000);
        assertEquals(10_000, group.bodies("T", 1).size());
        group.advanceMs(10_000);
        List<String> bodies = group.bodies("T", 1);
        assertEquals(count, bodies.size());
        for (int i = 0; i < count; i++) {
            assertEquals("m" + (i + 1), bodies.get(i));
        }
        assertNonePending();
    }

    @Test
    void deliversOverdueMessagesAtStartup() {
        sendIn(5_000, "a");
        sendIn(50_000, "b");
        long dueMs = group.environment.wallMs() + 5_000;
        restart(group.store, dueMs + 60_000 - 15_001);
        assertEquals(List.of("a"), group.bodies("T", 1));
        group.advanceMs(1);
        assertEquals(List.of("a", "b"), group.bodies("T", 1));
        assertNonePending();
    }

    @Test
    void rebuildsScheduledMessagesFromLog() {
        sendIn(1_000, "a");
        sendIn(9_000, "b");
        group.advanceMs(2_000);
        restart(group.store.withLogOnly(), group.environment.wallMs());
        group.advanceMs(5_000);
        assertEquals(List.of("a"), group.bodies("T", 1), "not delivered twice");
        group.advanceMs(2_000);
        assertEquals(List.of("a", "b"), group.bodies("T", 1));
    }

    @Test
    void recallsScheduledMessage() {
        MessageDraft first = dueIn(5_000, "gone").keyed(new long[] {KeyHash.of("T", "k1")}, 1);
        MessageDraft second = dueIn(5_000, "stays").keyed(new long[] {KeyHash.of("T", "k2")}, 1);
        group.send("T", 1, List.of(first));
        group.send("T", 1, List.of(second));
        group.executor.run();
        group.drainEvents();
        long dueMs = group.environment.wallMs() + 5_000;
        recall(dueMs, "k1");
        recall(dueMs, "k1");
        recall(dueMs + 1, "k2");
        group.executor.run();
        recall(dueMs, "k1");
        group.executor.run();
        group.drainEvents()
                .forEach(event ->
                        assertTrue(event.equals("k1 done") || event.endsWith("OVER"), event));
        group.advanceMs(5_000);
        assertEquals(List.of("stays"), group.bodies("T", 1));
        recall(dueMs, "k2");
        group.executor.run();
        assertEquals(List.of("k2 refused OVER"), group.drainEvents());
        assertNonePending();
    }

    @Test
    void refusesSecondRecallWhileFirstIsInFlight() {
        group.send("T", 1, List.of(dueIn(5_000, "a").keyed(new long[] {KeyHash.of("T", "k")}, 1)));
        group.executor.run();
        group.drainEvents();
        group.store.log().hold(true);
        recall(group.environment.wallMs() + 5_000, "k");
        group.executor.run();
        recall(group.environment.wallMs() + 5_000, "k");
        group.executor.run();
        assertEquals(List.of(), group.drainEvents(), "the first one may still fail");
        group.advanceMs(6_000);
        group.store.log().hold(false);
        group.store.log().flush();
        group.executor.run();
        assertEquals(List.of("k done", "k refused OVER"), group.drainEvents());
        assertEquals(List.of(), group.bodies("T", 1));
    }

    /** Asynchronous replication acknowledges a send before it is applied. */
    @Test
    void recallsACopyThatIsNotAppliedYet() {
        long[] keys = {KeyHash.of("T", "k")};
        group.send("T", 1, List.of(dueIn(5_000, "a").keyed(keys, 1)));
        group.executor.run();
        group.store.log().hold(true);
        group.send("T", 1, List.of(dueIn(5_000, "a").keyed(keys, 1)));
        group.executor.run();
        recall(group.environment.wallMs() + 5_000, "k");
        group.executor.run();
        group.store.log().hold(false);
        group.store.log().flush();
        group.advanceMs(6_000);
        assertEquals(List.of(), group.bodies("T", 1));
    }

    @Test
    void deliversNothingThatIsNotCommitted() {
        group.store.log().hold(true);
        sendIn(1_000, "a");
        group.advanceMs(5_000);
        assertEquals(List.of(), group.drainEvents());
        group.store.log().hold(false);
        group.store.log().flush();
        group.advanceMs(1_000);
        assertEquals(List.of("a"), group.bodies("T", 1));
    }

    @Test
    void onlyTheMasterDelivers() {
        sendIn(1_000, "a");
        group.listener().onSlave(Term.NONE.next(), null);
        group.executor.run();
        group.advanceMs(5_000);
        assertEquals(List.of(), group.bodies("T", 1));
        group.started();
        group.advanceMs(1_000);
        assertEquals(List.of("a"), group.bodies("T", 1));
    }

    @Test
    void dropsScheduledMessagesOfDeletedTopic() {
        sendIn(1_000, "a");
        group.engine.topics().deleteTopic("T", group.completion("delete"));
        group.advanceMs(5_000);
        assertEquals(List.of(), group.bodies("T", 1));
        assertNull(group.engine.view().topic("T"));
        assertNonePending();
    }

    @Test
    void deliversToExistingQueueAfterTopicShrinks() {
        group.send("T", 3, List.of(dueIn(1_000, "a")));
        group.executor.run();
        group.engine
                .topics()
                .putTopic(new TopicSettings("T", 0, 2, 2, 6, 0, false), group.topicReply());
        group.executor.run();
        group.advanceMs(2_000);
        assertEquals(List.of("a"), group.bodies("T", 1));
    }

    @Test
    void defersDeliveryWhileDiskIsFull() {
        sendIn(1_500, "a");
        group.disk(new DiskUsage(1_000_000, 0));
        group.advanceMs(5_000);
        assertEquals(List.of(), group.bodies("T", 1));
        group.disk(DiskUsage.UNLIMITED);
        group.advanceMs(1_000);
        assertEquals(List.of("a"), group.bodies("T", 1));
    }

    @Test
    void scheduledMessagesStayInPlaceBesideTheCopiesOfAnOldTrim() {

        sendIn(10_000, "copied");
        group.executor.run();
        group.commitEntry(EntryKind.TRIM, group.store.status().appliedPosition());
        String inPlace = "x".repeat(5_000);
        sendIn(10_001, inPlace);
        group.send("T", 0, "deleted");

        long end = trimAll();

        assertEquals(end, group.store.reclaimStatus().position());
        assertEquals(List.of(), group.bodies("T", 0));
        assertEquals(1, copies());
        restart(group.store, group.environment.wallMs());
        group.advanceMs(11_000);
        assertEquals(List.of("copied", inPlace), group.bodies("T", 1));
        assertEquals(0, copies());
    }

    private long trimAll() {
        group.executor.run();
        long end = group.store.status().appliedPosition();
        group.engine.retention().trim(end, group.completion("trim"));
        group.executor.run();
        return end;
    }

    @Test
    void replaysLogToSameState() {
        for (int i = 0; i < 50; i++) {
            sendIn(i * 500L, "m" + i);
            group.advanceMs(300);
        }
        GroupFixture replayed =
                new GroupFixture(group.store.withLogOnly(), true, GroupSetup.Retention.FOREVER);
        replayed.started();
        assertEquals(group.store.stateAsText().keySet(), replayed.store.stateAsText().keySet());
        assertEquals(group.store.stateAsText(), replayed.store.stateAsText());
    }

    @Test
    void staysIdleWhileNothingIsDue() {
        sendIn(3_600_000, "far");
        long frames = group.store.log().bounds().lastIndex();
        int tasks = group.executor.tasksRun();
        group.advanceMs(60_000);
        assertEquals(frames, group.store.log().bounds().lastIndex());
        assertTrue(group.executor.tasksRun() - tasks <= 2 * 61, "at most two tasks per second");
    }

    private MessageDraft dueIn(long ms, String body) {
        return GroupFixture.draft(body, "").deliverAt(group.environment.wallMs() + ms);
    }

    private void sendIn(long ms, String body) {
        group.send("T", 1, List.of(dueIn(ms, body)));
        group.executor.run();
    }

    private void recall(long dueMs, String key) {
        group.engine.pending().recall(dueMs, KeyHash.of("T", key), group.completion(key));
    }

    private void restart(MemoryGroupStore store, long wallMs) {
        group = new GroupFixture(store, true, GroupSetup.Retention.FOREVER);
        group.environment.setWallMs(wallMs);
        group.started();
    }

    private void assertNonePending() {
        assertEquals(List.of(), Objects.requireNonNull(keys('d')));
    }

    private long copies() {
        return keys('r').stream().filter(key -> key.startsWith("[114, 1,")).count();
    }

    private List<String> keys(char prefix) {
        String start = "[" + (int) prefix + ",";
        return group.store.stateAsText().keySet().stream()
                .filter(key -> key.startsWith(start))
                .toList();
    }
}
