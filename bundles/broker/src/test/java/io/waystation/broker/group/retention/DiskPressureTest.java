package io.waystation.broker.group.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.RemovalCause;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.pop.PopProbe;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.internal.call.RetentionReport;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.AlarmSubject;
import io.waystation.spi.alarm.AlarmSubject.Kind;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Tests what a group deletes, refuses and reports as its disk fills up. */
final class DiskPressureTest extends RetentionFixture {
    private static final int DEFAULT = GroupSetup.Retention.CONSUMED_ONLY;
    private static final long DISK_BYTES = 10_000_000;

    @Test
    void deletesOnlyConsumedMessagesAndNamesTheGroupThatHoldsTheRest() {
        start(0, DEFAULT);
        send("T", 620);
        consume("fast", "T", 620);
        consume("slow", "T", 20);
        fillTo(81);
        assertEquals(620, remaining("T"));
        assertEquals(List.of("slow"), subjects("DISK_PRESSURE"), "before anything is deleted");

        fillTo(86);
        assertEquals(600, remaining("T"));
        assertEquals(Set.of(RemovalCause.CONSUMED), group.takeTrimmed().getFirst().causes());
        consume("slow", "T", 620);
        fillTo(86);
        assertTrue(remaining("T") < 600 && remaining("T") > 300, "only what the disk needs");
        assertEquals(List.of(), group.engine.alarms().list());
    }

    @Test
    void oneUnreadMessageDoesNotStopAnotherTopic() {
        start(0, DEFAULT);
        send("A", 1);
        for (int sent = 20; sent <= 3_000; sent += 20) {
            send("T", 20);
            consume("g", "T", sent);
            long used =
                    group.store.status().appliedPosition() - group.store.reclaimStatus().position();
            group.disk(new DiskUsage(1_000_000, 1_000_000 - used));
            group.advanceMs(1_000);
            assertFalse(group.drainEvents().contains("refused DISK_FULL"), "after " + sent);
            assertEquals(List.of(), group.engine.alarms().list());
        }
        assertEquals(1, remaining("A"));
        assertTrue(remaining("T") > 300, "consumed messages stay while the disk has room");
    }

    @Test
    void findsConsumedMessagesBehindALargeBacklog() {
        start(0, DEFAULT);
        send("backlog", 2_000);
        send("T", 50);
        consume("g", "T", 50);
        fillTo(86);
        assertEquals(List.of(2_000, 0), List.of(remaining("backlog"), remaining("T")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"never-consumed", "%DLQ%g"})
    void keepsTopicsWithoutAConsumerUntilTheyAreDeleted(String topic) {
        start(0, DEFAULT);
        send(topic, 1);
        long queue = topic(topic).queue(0);
        send("T", 200);
        consume("g", "T", 200);
        fillTo(86);
        assertEquals(1, remaining(topic));
        assertTrue(group.engine.alarms().list().getFirst().message().contains(topic));

        group.engine.topics().deleteTopic(topic, group.completion(""));
        fillTo(86);
        assertEquals(1, group.store.queue(queue).minOffset());
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 6", "1, 4, 6", "4, 4, 2"})
    void keepsAndReportsMessagesThatConsumersCannotRead(int read, int write, int permissions) {
        start(0, DEFAULT);
        group.send("T", 3, "hidden");
        send("T", 200);
        consume("g", "T", 200);
        group.engine
                .topics()
                .putTopic(
                        new TopicSettings("T", 0, read, write, permissions, 0, false),
                        group.topicReply());
        fillTo(86);
        assertEquals(List.of("hidden"), group.bodies("T", 3));
        assertEquals(List.of("T"), subjects("UNREAD_HIDDEN"));

        group.engine
                .topics()
                .putTopic(new TopicSettings("T", 0, 4, 4, 6, 0, false), group.topicReply());
        fillTo(50);
        assertEquals(List.of(), subjects("UNREAD_HIDDEN"));
    }

    @Test
    void keepsARemovedQueueForAGroupThatNeverCommittedInIt() {
        start(0, DEFAULT);
        group.send("T", 3, "hidden");
        send("T", 200);
        consume("slow", "T", 200);
        group.engine
                .offsets()
                .updateOffsets(
                        "fast",
                        new long[] {queue(), queue() + 3},
                        new long[] {200, 1},
                        group.completion(""));
        group.engine
                .topics()
                .putTopic(new TopicSettings("T", 0, 1, 1, 6, 0, false), group.topicReply());
        fillTo(86);
        assertEquals(List.of("slow"), subjects("DISK_PRESSURE"));
    }

    @Test
    void keepsMessagesThatArePoppedButNotAcknowledged() {
        start(0, DEFAULT);
        send("T", 200);
        acknowledge(pop(PopProbe.unordered(32, 3_600_000, 0)).receipts().subList(0, 5));
        fillTo(86);
        assertEquals(195, remaining("T"));
    }

    @Test
    void consumersKeepWorkingWhileSendsAreRefused() {
        start(0, DEFAULT);
        send("T", 3);
        fillTo(96);
        group.drainEvents();
        send("T", 1);
        assertEquals(List.of("refused DISK_FULL"), group.drainEvents());

        acknowledge(pop(2).receipts().subList(0, 1));
        long dueMs = group.environment.wallMs() + 5_000;
        group.send("%RETRY%push", 0, List.of(GroupFixture.draft("again", "").deliverAt(dueMs)));
        send("%DLQ%push", 1);
        consume("push", "T", 2);
        group.advanceMs(INVISIBLE_MS + 1_000);
        assertEquals(
                List.of(1, 1, 1),
                List.of(remaining("%RETRY%push"), remaining("%DLQ%push"), remaining("%RETRY%g_T")));
        assertEquals(2, offset());
        assertEquals(2, group.engine.view().offset("push", queue()));
        assertEquals(List.of(""), subjects("DISK_FULL"));

        fillTo(99);
        send("%DLQ%push", 1);
        assertEquals(1, remaining("%DLQ%push"), "the rest of the reserve is for offsets and trims");
        fillTo(50);
        assertEquals(List.of(), subjects("DISK_FULL"));
    }

    @Test
    void anExplicitLimitDeletesUnreadMessagesAfterAWarning() {
        start(0, 85);
        send("T", 600);
        consume("slow", "T", 10);
        fillTo(81);
        assertEquals(List.of("slow"), subjects("DISK_PRESSURE"));
        fillTo(86);
        assertTrue(remaining("T") < 590);
        assertEquals(List.of("slow"), subjects("UNREAD_DELETED"));
    }

    @Test
    void ageStillAppliesAfterAWarning() {
        start(3_600_000, DEFAULT);
        send("T", 10);
        consume("a", "T", 4);
        consume("b", "T", 7);
        consume("c", "T", 10);
        group.advanceMs(3_400_000);
        assertEquals(10, remaining("T"));
        assertEquals(List.of("a", "b"), subjects("UNREAD_EXPIRING"));

        group.advanceMs(400_000);
        assertEquals(0, remaining("T"));
        assertEquals(
                List.of("UNREAD_DELETED a 6", "UNREAD_DELETED b 3"),
                group.engine.alarms().list().stream()
                        .map(alarm -> alarm.kind() + " " + alarm.subject() + " " + alarm.value())
                        .toList());
        assertEquals(
                List.of(Kind.CONSUMER_GROUP.named("a"), new AlarmSubject(Kind.TOPIC, "T", 6)),
                group.engine.alarms().list().getFirst().subjects());
    }

    @Test
    void releasingSpaceDeletesNoMoreThanWasPreviewedAndCountsIt() {
        start(0, DEFAULT);
        send("T", 600);
        consume("a", "T", 10);
        consume("b", "T", 20);
        fillTo(82);
        RetentionReport preview = status();
        assertTrue(preview.releaseBytes() >= DISK_BYTES / 50, preview::toString);

        fillTo(90);
        release(preview.releasePosition());
        release(preview.releasePosition());
        assertEquals(590 - preview.releaseUnread(), remaining("T"));
        restart(group.store.withLogOnly());
        assertEquals(preview.releaseUnread(), status().unreadDeleted());

        release(Long.MAX_VALUE);
        assertEquals(590 - preview.releaseUnread(), remaining("T"), "the disk has room");
    }

    @Test
    void namesAHoldAndDoesNotReleaseItsSpace() {
        start(0, DEFAULT);
        group.engine.trimHolds().put("a mirror", (wanted, isDiskPressure) -> 0);
        send("T", 10);
        consume("g", "T", 10);
        fillTo(86);
        assertEquals(List.of("a mirror"), subjects("DISK_PRESSURE"));
        group.drainEvents();
        release(Long.MAX_VALUE);
        assertEquals(List.of("release refused INVALID"), group.drainEvents());
        assertEquals(10, remaining("T"));

        group.engine.trimHolds().remove("a mirror");
        fillTo(82);
        assertEquals(List.of(), subjects("DISK_PRESSURE"));
    }

    @Test
    void aTopicThatAHoldTracksNeedsNoConsumerGroup() {
        start(0, DEFAULT);
        group.engine.trimHolds().setTrackedTopics("linked"::equals);
        send("linked", 10);
        send("T", 10);
        fillTo(86);
        assertEquals(List.of(0, 10), List.of(remaining("linked"), remaining("T")));
    }

    @Test
    void aDamagedIndexHoldsTheDiskLimitButNotTheAgeLimit() {
        start(600_000, DEFAULT);
        send("T", 10);
        group.store.damage(queue());
        fillTo(86);
        assertEquals(0, group.store.queue(queue()).minOffset());
        group.advanceMs(700_000);
        assertEquals(10, group.store.queue(queue()).minOffset());
    }

    @Test
    void aSlavesDiskDeletesOnlyConsumedMessagesAndRaisesTheAlarm() {
        start(0, DEFAULT);
        send("T", 620);
        consume("slow", "T", 20);
        requireSlave(new DiskUsage(DISK_BYTES, 0));
        fillTo(10);
        assertEquals(600, remaining("T"));
        assertEquals(List.of("slow"), subjects("DISK_PRESSURE"));
    }

    @Test
    void aFullDiskKeepsConsumedMessagesThatAnAgeProtects() {
        start(0, DEFAULT);
        group.setPolicy("pay*", "age=30d");
        group.setPolicy("jobs", "untilConsumed=1d");
        group.setPolicy("sized", "size=1GB");
        for (String topic : List.of("payments", "jobs", "sized", "T")) {
            send(topic, 100);
            consume("g", topic, 100);
        }
        fillTo(99);
        assertEquals(
                List.of(100, 100, 0, 0),
                Stream.of("payments", "jobs", "sized", "T").map(this::remaining).toList());
        assertEquals(List.of(""), subjects("DISK_HOLDERS"));

        release(Long.MAX_VALUE);
        assertEquals(0, remaining("payments"));
    }

    @Test
    void aFullDiskEndsAnUndeleteHoldButNotThePromise() {
        start(0, DEFAULT);
        group.setPolicy("T", "untilConsumed=30min");
        send("T", 1);
        consume("unused", "T", 0);
        group.engine.topics().deleteGroup("unused", true, group.completion(""));
        send("T", 99);
        group.advanceMs(40 * 60_000);
        send("T", 50);
        consume("g", "T", 150);
        fillTo(50);
        assertEquals(150, remaining("T"));
        fillTo(99);
        assertEquals(50, remaining("T"));
    }

    @Test
    void aRequiredSlaveWithoutRoomRefusesSendsButNotAPurge() {
        start(0, DEFAULT);
        send("T", 10);
        requireSlave(new DiskUsage(DISK_BYTES, DISK_BYTES / 25));
        fillTo(10);
        group.drainEvents();
        send("T", 1);
        assertEquals(List.of("refused DISK_FULL"), group.drainEvents());
        assertTrue(group.engine.alarms().list().toString().contains("disk of replica n2"));

        group.engine
                .retention()
                .policies()
                .purge("T", Long.MAX_VALUE, "ann", true, group.reply("purge"));
        requireSlave(new DiskUsage(DISK_BYTES, DISK_BYTES / 2));
        fillTo(10);
        send("T", 1);
        assertEquals(1, remaining("T"));
    }

    @Test
    void anExplicitLimitAppliesOnlyToTheMastersDisk() {
        start(0, 85);
        send("T", 600);
        requireSlave(new DiskUsage(DISK_BYTES, DISK_BYTES / 100 * 14));
        fillTo(10);
        assertEquals(600, remaining("T"));
    }

    @Test
    void reservedBlocksAreNotUsedSpace() {
        assertEquals(25, DiskUsage.of(1_000, 950, 150).percent());
    }

    private void requireSlave(DiskUsage usage) {
        group.engine.retention().reportRequiredDisks(Map.of(new NodeId("n2"), usage));
    }

    private void release(long position) {
        group.engine.retention().release(position, "ann", group.completion("release"));
        group.executor.run();
    }

    private RetentionReport status() {
        return group.result(group.engine.retention()::status);
    }

    private void start(long ageMs, int diskPercent) {
        group =
                new GroupFixture(
                                new MemoryGroupStore(),
                                true,
                                new GroupSetup.Retention(ageMs, 0, diskPercent))
                        .started();
    }

    private void fillTo(int percent) {
        group.disk(new DiskUsage(DISK_BYTES, DISK_BYTES / 100 * (100 - percent)));
        group.advanceMs(60_000);
    }

    private List<String> subjects(String kind) {
        return group.engine.alarms().list().stream()
                .filter(alarm -> alarm.kind().equals(kind))
                .map(ReplicaAlarm::subject)
                .toList();
    }
}
