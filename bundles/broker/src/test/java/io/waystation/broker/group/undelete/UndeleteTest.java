package io.waystation.broker.group.undelete;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.pop.PopFixture;
import io.waystation.broker.group.state.DeletionState;
import io.waystation.broker.memory.MemoryGroupStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Tests the deletion and restoration of topics and consumer groups in one broker group. */
final class UndeleteTest extends PopFixture {

    private static final long HOUR_MS = 3_600_000;

    @Test
    void aTopicReturnsWithItsOffsetsRetriesAndTheTimersThatFellDue() {
        sendToOneQueue("a", "b");
        group.send("%RETRY%g+T", 0, "retry");
        group.send(
                "T",
                0,
                List.of(
                        GroupFixture.draft("timer", "")
                                .deliverAt(group.environment.wallMs() + 2_000)));
        commit("g", 1);
        delete("T");
        group.advanceMs(3_000);
        restart(group.store.withLogOnly());
        assertNull(group.engine.view().topic("T"));

        undeleteOldest();

        assertEquals(List.of("a", "b", "timer"), group.bodies("T", 0));
        assertEquals(List.of("retry"), group.bodies("%RETRY%g+T", 0));
        assertEquals(1, offset());
    }

    @Test
    void theMessagesOfASuccessorAreAppendedAndNoGroupSkipsAny() {
        sendToOneQueue("a", "b");
        commit("g", 1);
        delete("T");
        group.send("T", 0, "c", "d");
        group.send("T", 3, "elsewhere");
        group.executor.run();
        commit("g", 2);
        commit("newcomer", 2);

        undeleteOldest();

        assertEquals(List.of("a", "b", "c", "d"), group.bodies("T", 0));
        assertEquals(List.of("elsewhere"), group.bodies("T", 3));
        assertEquals(4, Objects.requireNonNull(group.engine.view().topic("T")).readQueues());
        assertEquals(1, offset());
        assertEquals(0, group.engine.view().offset("newcomer", queue()));
    }

    /**
     * Commits one round of writes at a time, with a send in each, and restarts after some of them.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 12})
    void aMergeUnderLoadKeepsEachMessageOnceAndInOrderAcrossARestart(int rounds) {
        sendToOneQueue("old");
        commit("g", 0);
        delete("T");
        List<String> expected = new ArrayList<>(List.of("old"));
        for (int i = 0; i < 25; i++) {
            expected.add("new " + i);
            group.send("T", 0, expected.getLast() + " ".repeat(100_000));
            group.executor.run();
        }
        group.store.log().hold(true);
        undeleteOldest();
        group.drainEvents();
        for (int i = 0; i < rounds; i++) {
            expected.add("live " + i);
            group.send("T", 0, expected.getLast());
            group.executor.run();
            group.store.log().flush();
            group.executor.run();
        }
        long acknowledged = group.events.stream().filter(each -> each.startsWith("stored")).count();
        assertTrue(rounds < 12 || deletions().topics().isEmpty(), "the merge ends under load");

        group.store.log().hold(false);
        restart(group.store.withLogOnly());
        group.advanceMs(1_000);

        List<String> bodies = group.bodies("T", 0).stream().map(String::strip).toList();
        assertTrue(bodies.size() >= 26 + acknowledged, bodies::toString);
        assertEquals(expected.stream().limit(bodies.size()).toList(), bodies);
    }

    @Test
    void aMergeWaitsForDiskSpace() {
        sendToOneQueue("a");
        delete("T");
        sendToOneQueue("b");
        group.disk(new DiskUsage(1_000_000, 0));
        group.advanceMs(1_000);
        undeleteOldest();
        assertEquals(List.of("b"), group.bodies("T", 0));

        group.disk(DiskUsage.UNLIMITED);
        group.advanceMs(1_000);
        assertEquals(List.of("a", "b"), group.bodies("T", 0));
    }

    @Test
    void aGroupReturnsWithWhatMqadminDeletesAfterIt() {
        ConsumerGroupSettings settings =
                new ConsumerGroupSettings(
                        "g", true, true, false, true, 1, 3, true, 15, 0, List.of(500L), 0);
        RequestMode mode = new RequestMode("g", "T", true, 2);
        sendToOneQueue("a", "b", "c");
        group.engine.topics().putGroup(settings, group.completion(""));
        group.engine.pops().putRequestMode(mode, group.completion(""));
        group.send("%RETRY%g", 0, "retry");
        group.send("%DLQ%g", 0, "dead");
        commit("g", 1);
        group.engine.topics().deleteGroup("g", true, group.completion(""));
        delete("%RETRY%g");
        delete("%DLQ%g");
        group.engine.topics().ensureGroup("g", group.completion(""));
        commit("g", 3);
        restart(group.store);

        undeleteOldest();

        assertEquals(settings, group.engine.view().group("g"));
        assertEquals(mode, group.engine.view().requestMode("g", "T"));
        assertEquals(1, offset());
        assertEquals(List.of("retry"), group.bodies("%RETRY%g", 0));
        assertEquals(List.of("dead"), group.bodies("%DLQ%g", 0));
    }

    @Test
    void messagesOutliveTheAgeLimitUntilADayAfterTheUndelete() {
        deleteWith(new GroupSetup.Retention(HOUR_MS, 0, 100));
        passHours(23);
        undeleteOldest();
        passHours(23);
        assertEquals(List.of("a"), group.bodies("T", 0));

        passHours(2);
        assertEquals(List.of(), group.bodies("T", 0));
    }

    @Test
    void aDeletionIsFinalAfterADayButNotAfterAClockJump() {
        long queue = deleteWith(new GroupSetup.Retention(HOUR_MS, 0, 100));
        long id = deletions().all().firstKey();
        group.environment.setWallMs(group.environment.wallMs() + 100 * HOUR_MS);
        passHours(1);
        assertEquals(Set.of(id), deletions().all().keySet());

        passHours(24);
        group.drainEvents();
        group.engine.undelete().undelete(id, group.completion("undelete"));
        group.executor.run();
        assertEquals(List.of("undelete refused OVER"), group.drainEvents());
        assertEquals(1, group.store.queue(queue).minOffset());
    }

    @Test
    void theDiskLimitOverridesTheHold() {
        long queue =
                deleteWith(
                        new GroupSetup.Retention(HOUR_MS, 0, GroupSetup.Retention.CONSUMED_ONLY));
        group.disk(new DiskUsage(1_000_000, 100_000));
        group.advanceMs(20_000);
        assertEquals(1, group.store.queue(queue).minOffset());
    }

    @Test
    void theSizeLimitOverridesTheHold() {
        long queue = deleteWith(new GroupSetup.Retention(HOUR_MS, 1_000, 100));
        for (int i = 0; i < 3; i++) {
            group.send("other", 0, "x".repeat(2_000));
            group.advanceMs(10_000);
        }
        assertEquals(1, group.store.queue(queue).minOffset());
    }

    @Test
    void keepsOnlyTheNewestDeletions() {
        for (int i = 0; i <= UndeleteService.DELETIONS_MAX; i++) {
            group.engine.topics().ensureGroup("g" + i, group.completion(""));
            group.engine.topics().deleteGroup("g" + i, true, group.completion(""));
            group.executor.run();
        }
        group.advanceMs(1_000);
        assertEquals("g1", deletions().all().firstEntry().getValue().subject().name());
    }

    @Test
    void keepsTheFormatOfLevel4() {
        String offsets = "00000001 0000000000000005 0000000000000006";
        assertFormat(
                "0000000000000001 01 0000000000000002 0000000000000003 00"
                        + "01 00 00000007 00000004 00000002 00000006 00000000 0001 54"
                        + offsets,
                new Deletion(
                        1,
                        Deletion.Phase.RESTORING,
                        2,
                        3,
                        new Deletion.OfTopic(
                                new TopicSettings("T", 7, 4, 2, 6, 0, false), Map.of(5L, 6L))));
        assertFormat(
                "0000000000000001 02 0000000000000002 0000000000000003 01"
                        + "01 2e 00000001 00000010 0000000f 00000000 0001 67"
                        + offsets
                        + "0001 67 0001 54 01 00000002",
                new Deletion(
                        1,
                        Deletion.Phase.RESTORED,
                        2,
                        3,
                        new Deletion.OfGroup(
                                ConsumerGroupSettings.defaults("g"),
                                Map.of(5L, 6L),
                                List.of(new RequestMode("g", "T", true, 2)))));
    }

    static void assertFormat(String hex, Deletion deletion) {
        ByteBuffer stored = ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
        ByteBuffer written = ByteBuffer.allocate(Deletion.lengthMax(deletion.subject()));
        deletion.encode(written);
        assertEquals(stored, written.flip());
        assertEquals(deletion, Deletion.decode(stored));
    }

    /** Deletes a topic with one message in a new group, and returns its queue. */
    private long deleteWith(GroupSetup.Retention retention) {
        group = new GroupFixture(new MemoryGroupStore(), true, retention).started();
        sendToOneQueue("a");
        long queue = queue();
        delete("T");
        return queue;
    }

    private void passHours(int hours) {
        group.environment.advanceMs(hours * HOUR_MS);
        group.advanceMs(20_000);
    }

    private void commit(String consumerGroup, long offset) {
        group.engine
                .offsets()
                .updateOffsets(
                        consumerGroup,
                        new long[] {queue()},
                        new long[] {offset},
                        group.completion(""));
        group.executor.run();
    }

    private void delete(String topic) {
        group.engine.topics().deleteTopic(topic, group.completion(""));
        group.executor.run();
    }

    private void undeleteOldest() {
        group.engine.undelete().undelete(deletions().all().firstKey(), group.completion(""));
        group.executor.run();
    }

    private DeletionState deletions() {
        return group.engine.view().deletions();
    }
}
