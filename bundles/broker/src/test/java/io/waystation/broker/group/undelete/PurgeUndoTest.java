package io.waystation.broker.group.undelete;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.pop.PopFixture;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.internal.status.Holding;
import io.waystation.internal.status.StorageStatus;
import io.waystation.internal.store.QueueIndex;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/** Tests the purges of a topic that can be undone. */
final class PurgeUndoTest extends PopFixture {

    private static final long HOUR_MS = 3_600_000;

    @Test
    void hidesTheMessagesUntilItIsUndoneAndReturnsTheReaders() {
        sendToOneQueue("a", "b", "c");
        long position = group.store.queue(queue()).positionFrom(0);
        commit(1);
        purge(false);
        sendToOneQueue("new");
        commit(4);
        restart(group.store.withLogOnly());
        assertEquals(3, index().minOffset());
        assertEquals(List.of("new"), visible());
        assertFalse(group.engine.view().finder().at(position, (_, _) -> true));

        undo(purges().firstKey());

        assertEquals(List.of("a", "b", "c", "new"), visible());
        assertTrue(group.engine.view().finder().at(position, (_, _) -> true));
        assertEquals(1, offset());
    }

    @Test
    void returnsAGroupThatBeganToReadAfterThePurge() {
        sendToOneQueue("a", "b");
        purge(false);
        sendToOneQueue("new");
        commit(3);

        undo(purges().firstKey());

        assertEquals(0, offset());
    }

    @Test
    void leavesAGroupThatHadReadEverything() {
        sendToOneQueue("a", "b");
        commit(2);
        purge(false);
        sendToOneQueue("new");
        commit(3);
        restart(group.store.withLogOnly());

        undo(purges().firstKey());

        assertEquals(3, offset());
    }

    @Test
    void yieldsBeforeTheSizeLimitDeletesOtherMessages() {
        start(new GroupSetup.Retention(0, 100_000, 100));
        group.send("other", 0, "x".repeat(95_000));
        group.send("other", 0, "last");
        group.advanceMs(20_000);

        assertFinal();
        assertEquals(2, group.bodies("other", 0).size());
    }

    @Test
    void showsThePurgedBytesAsKeptForAnUndelete() {
        sendToOneQueue("a", "b");
        long bytes = index().bytesFrom(0);
        purge(false);

        StorageStatus status = group.result(reply -> group.engine.storage().status("T", 9, reply));

        assertEquals(
                List.of(Holding.DELETED + "hold " + bytes),
                status.holdings().stream()
                        .filter(each -> each.bytes() > 0)
                        .map(each -> each.kind() + " " + each.bytes())
                        .toList());
    }

    @Test
    void undoesTheNewestFirst() {
        sendToOneQueue("a");
        purge(false);
        sendToOneQueue("b");
        purge(false);
        assertEquals(List.of("undo refused INVALID"), undo(purges().firstKey()));

        undo(purges().lastKey());
        assertEquals(List.of("b"), visible());
        undo(purges().firstKey());
        assertEquals(List.of("a", "b"), visible());
    }

    @Test
    void outlastsAnAgeLimitForADay() {
        start(new GroupSetup.Retention(HOUR_MS, 0, 100));
        passHours(23);
        assertEquals(0, group.store.queue(queue()).minOffset());

        passHours(2);
        assertFinal();
    }

    @Test
    void yieldsToAFillingDisk() {
        start(new GroupSetup.Retention(HOUR_MS, 0, GroupSetup.Retention.CONSUMED_ONLY));
        group.disk(new DiskUsage(1_000_000, 100_000));
        group.advanceMs(20_000);
        assertFinal();
    }

    @Test
    void aPermanentPurgeAlsoFreesTheEarlierOnes() {
        sendToOneQueue("a");
        purge(false);
        purge(true);
        assertFinal();
    }

    @Test
    void keepsTheFormatOfLevel7() {
        UndeleteTest.assertFormat(
                "0000000000000001 00 0000000000000002 0000000000000003 02"
                        + "01 00 00000007 00000004 00000002 00000006 00000000 0001 54"
                        + "00000001 0000000000000005 0000000000000006"
                        + "00000001 0000000000000005 0000000000000009"
                        + "0001 67 00000001 0000000000000005 0000000000000008",
                new Deletion(
                        1,
                        Deletion.Phase.DELETED,
                        2,
                        3,
                        new Deletion.OfPurge(
                                new TopicSettings("T", 7, 4, 2, 6, 0, false),
                                Map.of(5L, 6L),
                                Map.of(5L, 9L),
                                Map.of("g", Map.of(5L, 8L)))));
    }

    private void start(GroupSetup.Retention retention) {
        group = new GroupFixture(new MemoryGroupStore(), true, retention).started();
        sendToOneQueue("a");
        purge(false);
        assertEquals(1, purges().size());
    }

    private void assertFinal() {
        assertEquals(Map.of(), purges());
        assertEquals(1, group.store.queue(queue()).minOffset());
    }

    private void purge(boolean isPermanent) {
        group.engine
                .retention()
                .policies()
                .purge("T", Long.MAX_VALUE, "ann", isPermanent, group.reply(""));
        group.executor.run();
    }

    private List<String> undo(long id) {
        group.drainEvents();
        group.engine.undelete().undelete(id, group.completion("undo"));
        group.executor.run();
        return group.drainEvents();
    }

    private void commit(long offset) {
        group.engine
                .offsets()
                .updateOffsets(
                        "g", new long[] {queue()}, new long[] {offset}, group.completion(""));
        group.executor.run();
    }

    private void passHours(int hours) {
        group.environment.advanceMs(hours * HOUR_MS);
        group.advanceMs(20_000);
    }

    private QueueIndex index() {
        return group.engine.view().queue(queue());
    }

    private List<String> visible() {
        List<String> stored = group.bodies("T", 0);
        int count =
                index().read(0, new QueueIndex.Limits(100, 1 << 20, 100), _ -> true, (_, _) -> true)
                        .count();
        return stored.subList(stored.size() - count, stored.size());
    }

    private NavigableMap<Long, Deletion> purges() {
        return group.engine.view().deletions().all();
    }
}
