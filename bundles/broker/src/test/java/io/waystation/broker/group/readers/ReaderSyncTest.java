package io.waystation.broker.group.readers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.Subscription;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.metadata.StateLimits;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.broker.replica.LogContent;
import io.waystation.spi.GroupName;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Two broker groups that share the topic T, whose messages stay until they are consumed. */
final class ReaderSyncTest {
    private static final long MINUTE_MS = 60_000;

    private static final GroupName FIRST = new GroupName("first");

    private final List<GroupName> topology =
            new ArrayList<>(List.of(FIRST, new GroupName("second")));

    /** The groups that are running, each with what its node has heard. */
    private final Map<GroupFixture, AnnouncedReaders> running = new LinkedHashMap<>();

    /** The tasks that wait for the background thread; null while they run at once. */
    private @Nullable Queue<Runnable> background;

    private GroupFixture first = connect(start("first", new MemoryGroupStore()));
    private GroupFixture second = connect(start("second", new MemoryGroupStore()));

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
    void aNewReaderOfAnotherBrokerGroupSkipsOnlyWhatPrecededIt() {
        send(first, 1);
        send(second, 10);
        advanceMs(2 * MINUTE_MS);
        commit(first, "pulling", 1);
        commit(first, "popping", 1);
        send(second, 5);
        advanceMs(30_000);

        StartOffsets starts = second.engine.starts();
        TopicSettings topic = second.engine.view().topic("T");
        assertEquals(StartOffsets.CLIENTS_CHOICE, starts.ask("pulling", topic, 0, _ -> false));
        assertEquals(10, starts.pulled("pulling", topic, 0, 15));
        second.executor.execute(() -> starts.startAt("popping", topic, Long.MAX_VALUE, _ -> false));
        advanceMs(2 * MINUTE_MS);

        assertEquals(
                List.of(10L, 10L), List.of(offset(second, "pulling"), offset(second, "popping")));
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
    void neitherSilenceNorARestartForgetsAReader() {
        send(first, 1);
        commit(first, "offline", 1);
        advanceMs(5_000);
        running.remove(first);
        advanceMs(5 * MINUTE_MS);
        second = restart(second);

        sendAndConsume(second, "T", 200);
        advanceMs(8 * MINUTE_MS);
        assertEquals(0, offset(second, "offline"));

        first = restart(first);
        advanceMs(MINUTE_MS);
        assertEquals(200, second.bodies("T", 0).size());
    }

    @Test
    void aTopicThatIsCreatedDuringASilenceWaitsForTheAnswer() {
        second.setPolicy("old", "untilConsumed=5min");
        sendAndConsume(second, "old", 10);
        advanceMs(5_000);
        running.remove(first);
        sendAndConsume(second, "T", 10);
        advanceMs(MINUTE_MS);
        second = restart(second);
        advanceMs(6 * MINUTE_MS);
        assertEquals(
                List.of(10, 0),
                List.of(second.bodies("T", 0).size(), second.bodies("old", 0).size()));
        assertEquals(List.of("T"), waitingTopics());

        first = restart(first);
        advanceMs(20_000);
        assertEquals(List.of(), second.bodies("T", 0));
        assertEquals(List.of(), waitingTopics());
    }

    @Test
    void aPartialAnnouncementAfterASilenceWithdrawsNoReader() {
        send(first, 1);
        commit(first, "offline", 1);
        advanceMs(2 * MINUTE_MS);
        running.remove(first);
        advanceMs(5 * MINUTE_MS);

        TopicReader other = new TopicReader(new Subscription("other", "new"), false);
        running.get(second).add(FIRST, List.of(other), false);
        advanceMs(5_000);
        send(second, 10);
        advanceMs(5_000);

        assertEquals(0, offset(second, "offline"));
    }

    @Test
    void anyConsumerGroupStartsAtTheFirstMessageOfAWaitingTopic() {
        advanceMs(5_000);
        running.remove(first);
        send(second, 10);
        advanceMs(MINUTE_MS);

        TopicSettings topic = second.engine.view().topic("T");
        assertEquals(0, second.engine.starts().ask("unknown", topic, 0, _ -> false));
    }

    @Test
    void aStoreWithAWaitingTopicDoesNotCountAsConsumed() {
        running.remove(first);
        sendAndConsume(second, "T", 10);
        advanceMs(20_000);
        assertFalse(LogContent.isConsumed(second.store));

        first = restart(first);
        advanceMs(20_000);
        assertEquals(10, second.bodies("T", 0).size());
        assertTrue(LogContent.isConsumed(second.store));
    }

    @Test
    void theRemovalOfASilentGroupEndsTheWait() {
        running.remove(first);
        sendAndConsume(second, "T", 10);
        advanceMs(6 * MINUTE_MS);
        assertEquals(10, second.bodies("T", 0).size());

        topology.remove(FIRST);
        advanceMs(20_000);
        assertEquals(List.of(), second.bodies("T", 0));
        assertEquals(List.of(), waitingTopics());
    }

    @Test
    void anAgeLimitAppliesToAWaitingTopicAndCountsItsMessagesAsUnread() {
        running.remove(first);
        second.setPolicy("T", "untilConsumed=5min age=6min");
        sendAndConsume(second, "T", 10);
        advanceMs(7 * MINUTE_MS);
        assertEquals(List.of(), second.bodies("T", 0));
        RemovalLog.Listing listing =
                second.result(reply -> second.engine.removals().list("T", reply));
        assertEquals(10, listing.removals().getFirst().unread());
    }

    @Test
    void theRowsOfLevelSixKeepTheirLayoutAndAreLoaded() {
        send(first, 1);
        commit(first, "a", 1);
        advanceMs(5_000);
        List<String> rows = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        for (byte prefix : new byte[] {StateKeys.LISTED_TOPIC, StateKeys.READER}) {
            StateKeys.scan(
                    second.store.state(),
                    prefix,
                    (key, value) -> rows.add(hex.formatHex(key) + "=" + hex.formatHex(value)));
        }
        assertEquals(
                List.of(
                        "416669727374=00000000",
                        "616669727374"
                                + "460b8419cb82454f03ed45787e7550dbfff5e3bda838de618efa3963d7453e88"
                                + "=000154000161"),
                rows);

        running.clear();
        second.engine.replication().detach();
        second.executor.run();
        second = connect(start("second", second.store));
        send(second, 1);
        advanceMs(MINUTE_MS);
        assertEquals(0, offset(second, "a"));
        assertEquals(List.of("T"), waitingTopics());
    }

    @Test
    void moreReadersThanFitIntoOneEntryAreStoredAndWithdrawn() {
        send(first, 1);
        IntStream.range(0, 1_500).forEach(i -> commit(first, "g" + i, 1));
        advanceMs(5_000);
        List<byte[]> rows = new ArrayList<>();
        StateKeys.scan(second.store.state(), StateKeys.READER, (key, _) -> rows.add(key));
        assertEquals(1_500, rows.size());

        first.engine.topics().deleteTopic("T", first.completion(""));
        advanceMs(6_000);
        assertFalse(StateKeys.exists(second.store.state(), StateKeys.READER));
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

    @Test
    void readersAreListedComparedAndSelectedOutsideTheGroupsThread() {
        send(first, 1);
        send(second, 1);
        advanceMs(5_000);
        background = new ArrayDeque<>();
        commit(first, "g", 1);
        advanceMs(5_000);
        assertEquals(List.of(), running.get(second).of(FIRST).readers());

        runBackground();
        advanceMs(5_000);
        assertEquals(1, running.get(second).of(FIRST).readers().size());
        assertFalse(StateKeys.exists(second.store.state(), StateKeys.READER));
        assertEquals(-1, offset(second, "g"));

        runBackground();
        assertTrue(StateKeys.exists(second.store.state(), StateKeys.READER));
        assertEquals(0, offset(second, "g"));
    }

    @Test
    void aDeposedMasterAnnouncesNothingThatItHadBegunToList() {
        send(first, 1);
        commit(first, "g", 1);
        background = new ArrayDeque<>();
        advanceMs(1_000);
        first.engine.replication().detach();
        first.executor.run();

        runBackground();
        assertEquals(0, running.get(second).revisionsOf(FIRST).any());
    }

    @Test
    void aSettledReaderIsFoundBehindThousandsThatAreStillStarting() {
        running.remove(first);
        send(second, 1);
        advanceMs(2 * MINUTE_MS);

        List<TopicReader> readers =
                IntStream.range(0, 3_000)
                        .mapToObj(
                                i -> new TopicReader(new Subscription("T", "g" + i), i % 100 == 0))
                        .toList();
        running.get(second).add(FIRST, readers, false);
        advanceMs(1_000);
        assertEquals(30, second.engine.view().groupsWithOffsets().size());
    }

    private void runBackground() {
        while (!background.isEmpty()) {
            background.remove().run();
            running.keySet().forEach(group -> group.executor.run());
        }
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

    @Test
    @Tag("full")
    @Tag("node")
    void theAlarmNamesTheLimitIfAListDoesNotFit() {
        running.remove(first);
        List<TopicReader> readers =
                IntStream.rangeClosed(0, StateLimits.READERS_MAX)
                        .mapToObj(i -> new Subscription("T" + i / 1_000, "g" + i % 1_000))
                        .map(each -> new TopicReader(each, true))
                        .toList();
        sendAndConsume(second, "T", 10);
        advanceMs(2_000);
        running.get(second).add(FIRST, readers, true);
        advanceMs(20 * MINUTE_MS);

        assertEquals(10, second.bodies("T", 0).size());
        Map<String, String> messages =
                second.engine.alarms().list().stream()
                        .collect(Collectors.toMap(ReplicaAlarm::kind, ReplicaAlarm::message));
        assertTrue(
                messages.get("READERS_UNKNOWN").contains("limit of 1000000 readers"),
                messages::toString);
        assertTrue(messages.get("LIMIT_NEAR").startsWith("1000000 of at most"), messages::toString);
    }

    private GroupFixture restart(GroupFixture group) {
        running.remove(group);
        GroupFixture next =
                new GroupFixture(
                        group.engine.setup().group().value(),
                        group.store.withLogOnly(),
                        true,
                        GroupSetup.Retention.FOREVER);
        next.environment.setWallMs(second.environment.wallMs());
        return connect(next.started());
    }

    private GroupFixture connect(GroupFixture group) {
        GroupName name = group.engine.setup().group();
        running.put(group, new AnnouncedReaders(group.environment));
        Peers peers =
                new Peers() {
                    @Override
                    public List<GroupName> groups() {
                        return topology;
                    }

                    @Override
                    public void announce(List<TopicReader> readers, boolean isComplete) {
                        running.values().forEach(node -> node.add(name, readers, isComplete));
                    }

                    @Override
                    public boolean runInBackground(Runnable task) {
                        return background == null
                                ? Peers.super.runInBackground(task)
                                : background.add(task);
                    }

                    @Override
                    public void requestList(GroupName other) {
                        running.keySet().stream()
                                .filter(each -> each.engine.setup().group().equals(other))
                                .forEach(each -> each.engine.readers().repeat());
                    }
                };
        group.engine.readers().connect(running.get(group), peers);
        return group;
    }

    private List<String> waitingTopics() {
        return second.engine.alarms().list().stream()
                .filter(alarm -> alarm.kind().equals("READERS_UNKNOWN"))
                .map(ReplicaAlarm::subject)
                .toList();
    }

    private void advanceMs(long ms) {
        for (long left = ms; left > 0; left -= 1_000) {
            running.keySet().forEach(group -> group.advanceMs(1_000));
        }
    }

    private static void sendAndConsume(GroupFixture group, String topic, int count) {
        group.send(topic, 0, Collections.nCopies(count, "message").toArray(String[]::new));
        group.executor.run();
        long[] queues = {group.engine.view().topic(topic).queue(0)};
        group.engine
                .offsets()
                .updateOffsets("online", queues, new long[] {count}, group.completion(""));
        group.executor.run();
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
