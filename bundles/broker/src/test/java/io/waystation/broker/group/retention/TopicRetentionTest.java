package io.waystation.broker.group.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.ReclaimEntry;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.pop.PopProbe;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.internal.call.PolicyCalls.Effect;
import io.waystation.internal.call.PolicyCalls.LimitChange;
import io.waystation.internal.call.PolicyCalls.Preview;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tests topic policies and purges in a group whose own age limit is 20 minutes. */
final class TopicRetentionTest extends RetentionFixture {
    private static final long MINUTE_MS = 60_000;

    @BeforeEach
    void start() {
        start(new MemoryGroupStore(), 0);
    }

    @Test
    void eachTopicKeepsItsOwnAgeAcrossAFailover() {
        group.setPolicy("pay*", "age=40min");
        group.setPolicy("logs", "age=5min");
        send(2, "payments", "T", "logs");
        assertEquals(List.of(2, 2, 0), after(7, "payments", "T", "logs"));
        assertTrue(alarms("UNREAD_DELETED").contains("a topic policy: 2 in topic logs"));

        start(group.store.withLogOnly(), 0);
        assertEquals(List.of(2, 2, 0), after(0, "payments", "T", "logs"));
        assertEquals(List.of(2, 0, 0), after(25, "payments", "T", "logs"));
        assertEquals("", alarms("UNREAD_EXPIRING"));
        assertEquals(List.of(2), after(14, "payments"));
        assertTrue(alarms("UNREAD_EXPIRING").contains("payments"));
        assertEquals(List.of(0), after(3, "payments"));
        assertEquals(6, group.engine.retention().unreadDeleted());
    }

    @Test
    void aGroupWhosePoliciesMatchNothingOnlyTrims() {
        group.setPolicy("%DLQ%*", "age=14d");
        send(2, "T");
        assertEquals(List.of(0), after(25, "T"));
        assertEquals(0, ReclaimEntry.wantedPosition(group.store.state()));
        assertEquals(0, group.store.reclaimStatus().position());
    }

    @Test
    void aSizeDeletesTheOldestMessagesOfAllQueuesAndReplacesTheGroups() {
        start(new MemoryGroupStore(), 5_000);
        group.setPolicy("T", "size=50KB");
        group.send("T", 3, "oldest");
        send(100, "other", "T");
        assertEquals(List.of(0), after(1, "other"));
        assertEquals(List.of(), group.bodies("T", 3));
        long bytes = group.engine.view().queues().bytes(topic("T"));
        assertTrue(bytes <= 51_200 && bytes >= 48_000, bytes + " bytes");
    }

    @Test
    void untilConsumedWaitsForEveryReaderAndTheMinimumAge() {
        group.setPolicy("*", "untilConsumed=5min");
        send(10, "T", "no-reader");
        consume("pull", "T", 7);
        List<PopReceipt> receipts = pop(PopProbe.unordered(32, 3_600_000, 0)).receipts();
        acknowledge(receipts.subList(0, 4));
        assertEquals(List.of(10), after(4, "T"));
        assertEquals(List.of(6, 10), after(30, "T", "no-reader"));
        acknowledge(receipts.subList(4, 10));
        assertEquals(List.of(3), after(1, "T"));
        assertEquals(0, group.engine.retention().unreadDeleted());
    }

    @Test
    void topicsWithManyOffsetsTakeTurnsAndAreAllWarnedOf() {
        group.setPolicy("*", "age=40min untilConsumed=5min");
        String[] topics = {"A", "B", "C"};
        for (String name : topics) {
            group.engine
                    .topics()
                    .putTopic(
                            new TopicSettings(name, 0, 1_024, 1_024, 6, 0, false),
                            group.topicReply());
            send(3, name);
            for (int reader = 0; reader < 20; reader++) {
                consume("g" + reader, name, 0);
            }
        }
        assertEquals(List.of(3, 3, 3), after(10, topics));
        for (String name : topics) {
            for (int reader = 0; reader < 20; reader++) {
                consume("g" + reader, name, 2);
            }
        }
        for (int turns = 1; turns <= topics.length; turns++) {
            group.advanceMs(10_000);
            assertEquals(turns, Stream.of(topics).filter(name -> remaining(name) == 1).count());
        }
        assertEquals(List.of(1, 1, 1), after(29, topics));
        for (String name : topics) {
            assertTrue(alarms("UNREAD_EXPIRING").contains("1 in topic " + name), name);
        }
    }

    @Test
    void aRemovedQueueFollowsThePolicy() {
        group.setPolicy("T", "age=40min untilConsumed=5min");
        group.send("T", 3, "hidden");
        send(1, "T");
        consume("g", "T", 1);
        group.engine
                .topics()
                .putTopic(new TopicSettings("T", 0, 1, 1, 6, 0, false), group.topicReply());
        assertEquals(List.of(0), after(30, "T"));
        assertEquals(List.of("hidden"), group.bodies("T", 3));
        group.advanceMs(12 * MINUTE_MS);
        assertEquals(List.of(), group.bodies("T", 3));
    }

    @Test
    void unreadRetriesLastAsLongAsTheirTopic() {
        group.setPolicy("T", "age=40min");
        send(2, "T", "%RETRY%g", "%RETRY%other");
        consume("g", "T", 2);
        consume("g", "%RETRY%g", 1);
        assertEquals(List.of(1, 0), after(30, "%RETRY%g", "%RETRY%other"));
        assertEquals(List.of(0), after(12, "%RETRY%g"));
    }

    @Test
    void aDeletedTopicKeepsWhatItsPolicyHadKept() {
        group.setPolicy("T", "age=40min");
        send(2, "T");
        group.advanceMs(30 * MINUTE_MS);
        group.engine.topics().deleteTopic("T", group.completion(""));
        group.advanceMs(30 * MINUTE_MS);
        group.engine
                .undelete()
                .undelete(group.engine.view().deletions().all().firstKey(), group.completion(""));
        assertEquals(List.of(2), after(1, "T"));
    }

    @Test
    void aDeletedConsumerGroupStillCountsAsAReaderOfItsOwnTopics() {
        group.setPolicy("*", "untilConsumed=5min");
        send(2, "T");
        consume("deleted", "T", 2);
        group.engine.topics().deleteGroup("deleted", true, group.completion(""));
        group.executor.run();
        send(3, "T", "other");
        consume("g", "T", 5);
        consume("g", "other", 3);
        assertEquals(List.of(3, 0), after(10, "T", "other"));
    }

    @Test
    void aLinkedTopicKeepsWhatIsNotImported() {
        group.engine.trimHolds().setTrackedTopics("T"::equals);
        group.engine.trimHolds().setTrackedOffsets((_, _) -> 3);
        group.setPolicy("T", "age=5min");
        send(10, "T");
        assertEquals(List.of(7), after(30, "T"));
    }

    @Test
    void aMirrorHoldsTheSpaceButNotThePolicyAndTheNextMasterReclaims() {
        group.engine.trimHolds().put("a mirror", (_, _) -> 0);
        group.setPolicy("T", "age=5min");
        send(10, "other", "T");
        long last = group.store.queue(queue()).positionFrom(9);
        assertEquals(List.of(0), after(7, "T"));
        assertEquals(0, group.store.reclaimStatus().position());

        start(group.store.withLogOnly(), 0);
        assertEquals(List.of(10), after(1, "other"));
        assertEquals(last, group.store.reclaimStatus().position());
    }

    @Test
    void aClockJumpPausesPoliciesInAGroupWithoutAnAgeLimit() {
        group = new GroupFixture().started();
        group.setPolicy("T", "age=1h");
        send(2, "T");
        group.environment.setWallMs(group.environment.wallMs() + 120 * MINUTE_MS);
        assertEquals(List.of(2), after(1, "T"));
        assertNotEquals("", alarms("RETENTION_PAUSED"));
        group.engine.retention().resume(group.completion(""));
        assertEquals(List.of(0), after(1, "T"));
    }

    @Test
    void aPreviewCountsWhatThePolicyThenDeletes() {
        send(10, "T", "other");
        consume("g", "T", 4);
        group.advanceMs(10 * MINUTE_MS);
        send(1, "T");
        Effect effect = preview(List.of(TopicPolicy.parse("T*", "age=5min"))).effect();
        assertEquals(10, effect.messages());
        assertEquals(6, effect.unread());
        assertEquals(List.of("g"), effect.unreadBy());
        assertEquals(List.of(11), after(1, "T"));
        group.setPolicy("T*", "age=5min");
        assertEquals(List.of(1, 10), after(1, "T", "other"));
    }

    @Test
    void policiesAreJudgedAndSetTogether() {
        send(10, "payments", "T");
        group.advanceMs(15 * MINUTE_MS);
        List<TopicPolicy> both =
                List.of(TopicPolicy.parse("*", "age=10min"), TopicPolicy.parse("pay*", "age=30d"));
        Preview preview = preview(both);
        assertEquals(List.of("T"), preview.deletedIn());
        assertEquals(
                List.of(
                        new LimitChange(
                                List.of("T"),
                                "age=20min size=unlimited",
                                "age=10min size=unlimited"),
                        new LimitChange(
                                List.of("payments"),
                                "age=20min size=unlimited",
                                "age=30d size=unlimited")),
                preview.limits());

        commands().set(both, group.environment.wallMs(), "ann", group.completion(""));
        assertEquals(List.of(10, 0), after(1, "payments", "T"));
    }

    @Test
    void aPurgeStopsAtItsPreviewAndPopContinuesAfterIt() {
        send(5, "other", "T");
        assertEquals(2, pop(2).receipts().size());
        Effect preview = effect(reply -> commands().previewPurge("T", reply));
        send(1, "T");
        assertEquals(5, preview.unread());
        assertEquals(
                5,
                effect(reply -> commands().purge("T", preview.position(), "ann", true, reply))
                        .messages());
        assertEquals(
                0,
                effect(reply -> commands().purge("T", preview.position(), "ann", true, reply))
                        .messages());
        assertEquals(List.of(1, 5), after(0, "T", "other"));
        assertEquals(List.of(5L), pop(32).receipts().stream().map(PopReceipt::offset).toList());
        assertEquals(5, group.engine.retention().unreadDeleted());
    }

    @Test
    void keepsTheFormatOfLevel4() {
        ReclaimEntry entry = new ReclaimEntry(1, 2, Map.of(3L << 32 | 4, 5L));
        ByteBuffer bytes = ByteBuffer.allocate(entry.length());
        entry.encode(bytes);
        assertEquals(
                "0000000000000001000000000000000200000003000000040000000000000005",
                HexFormat.of().formatHex(bytes.array()));
        assertEquals(entry, ReclaimEntry.decode(bytes.flip()));
    }

    private void start(MemoryGroupStore store, long bytesMax) {
        group =
                new GroupFixture(store, true, new GroupSetup.Retention(20 * MINUTE_MS, bytesMax, 0))
                        .started();
    }

    private PolicyCommands commands() {
        return group.engine.retention().policies();
    }

    private Preview preview(List<TopicPolicy> policies) {
        return group.result(reply -> commands().preview(policies, _ -> Stream.of(), reply));
    }

    private Effect effect(Consumer<Reply<Effect>> command) {
        return group.result(command);
    }

    private void send(int count, String... topics) {
        Stream.of(topics).forEach(topic -> send(topic, count));
    }

    /** Lets some minutes pass, and returns the number of messages in each topic's first queue. */
    private List<Integer> after(int minutes, String... topics) {
        group.advanceMs(minutes * MINUTE_MS);
        return Stream.of(topics).map(this::remaining).toList();
    }

    private String alarms(String kind) {
        return group.engine.alarms().list().stream()
                .filter(alarm -> alarm.kind().equals(kind))
                .map(ReplicaAlarm::message)
                .collect(Collectors.joining());
    }

    @Test
    void theAlarmAboutALossAddsUpOnlyWhileItLasts() {
        group.setPolicy("logs", "age=5min");
        send(2, "logs");
        after(7, "logs");
        send(3, "logs");
        after(7, "logs");
        assertTrue(alarms("UNREAD_DELETED").contains(": 5 in topic logs"));

        after(70, "logs");
        send(1, "logs");
        after(7, "logs");
        assertTrue(alarms("UNREAD_DELETED").contains(": 1 in topic logs"));
    }

    @Test
    void theAlarmAboutALossOutlastsAFailoverAndEndsAfterAnHour() {
        group.setPolicy("logs", "age=5min");
        send(2, "logs");
        assertEquals(List.of(0), after(7, "logs"));

        start(group.store.withLogOnly(), 0);

        assertTrue(alarms("UNREAD_DELETED").contains("2 in topic logs"), "at once");
        assertEquals(List.of(0), after(50, "logs"));
        assertTrue(alarms("UNREAD_DELETED").contains("a topic policy: 2 in topic logs"));
        assertEquals(List.of(0), after(20, "logs"));
        assertEquals("", alarms("UNREAD_DELETED"));
    }
}
