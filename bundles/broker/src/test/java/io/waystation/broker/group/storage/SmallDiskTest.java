package io.waystation.broker.group.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

/**
 * Sends a message a minute to a group with the default settings, whose disk has room for about 190
 * and fills and empties with them.
 */
final class SmallDiskTest extends StorageFixture {
    private static final long DISK_BYTES = 2_000_000;
    private static final int MESSAGES_PER_DISK = (int) (DISK_BYTES / MESSAGE_BYTES);

    private int minutes;

    @BeforeEach
    void start() {
        group =
                new GroupFixture(new MemoryGroupStore(), true, DataRules.DEFAULT.retention())
                        .started();
    }

    @Test
    void tenDisksOfConsumedTrafficPassBesideUnreadMessages() {
        store("unread", 5);
        store("%DLQ%g", 5);

        for (int i = 0; i < 10 * MESSAGES_PER_DISK; i++) {
            assertEquals("stored", passAMinute("T", "fast"), "message " + i);
            assertEquals(List.of(), subjects(HolderAlarms.KIND), "message " + i);
        }

        assertEquals(5, group.bodies("unread", 0).size());
        assertEquals(5, group.bodies("%DLQ%g", 0).size());
        assertEquals(0, group.engine.retention().unreadDeleted());
    }

    @Test
    void anAbandonedGroupIsNamedLongBeforeTheRefusalAndItsDeletionEndsBoth() {
        // The disk is already as full as consumed messages make it, so its use is steady.
        for (int i = 0; i < 2 * MESSAGES_PER_DISK; i++) {
            assertEquals("stored", passAMinute("T", "fast", "abandoned"));
        }
        minutes = 0;
        while (backlogAlarms().isEmpty()) {
            assertEquals("stored", passAMinute("T", "fast"));
        }
        assertEquals(List.of("group abandoned"), subjects(HolderAlarms.KIND));
        assertEquals(
                List.of(
                        "Consumer group abandoned holds 1 MiB of unread messages in topic T. At the"
                                + " present rate, the disk is full in 2 hours. If the group is no"
                                + " longer used, run 'waystation group delete abandoned'."),
                backlogAlarms());
        int alarmedAt = minutes;

        fillUntilRefused("T", "fast");
        assertEquals(2, (minutes - alarmedAt) / 60, "the hours from the alarm to the refusal");
        assertTrue(minutes > 3 * alarmedAt, "alarmed at " + alarmedAt + " of " + minutes);
        assertEquals("stored", send("other", draft()));

        group.engine.topics().deleteGroup("abandoned", true, group.completion(""));
        assertRecovers("T", "fast");
        assertEquals(0, group.engine.retention().unreadDeleted());
    }

    @Test
    void aTopicWithoutAReaderIsNamedAndAPurgeEndsItsRefusal() {
        fillUntilRefused("T");
        assertEquals(List.of("topic T"), subjects(HolderAlarms.KIND));
        assertEquals(
                List.of(
                        "Topic T holds 2 MiB that no consumer group reads. The disk is full. If"
                                + " nobody needs them, run 'waystation retention purge T"
                                + " --permanent'."),
                backlogAlarms());
        assertEquals(minutes - 1, group.bodies("T", 0).size());

        purge("T");
        assertRecovers("T");
    }

    @Test
    void theOnlyReaderOfATopicIsNamedWithThePurgeThatFreesIt() {
        passAMinute("T", "abandoned");
        fillUntilRefused("T");
        assertEquals(List.of("topic T"), subjects(HolderAlarms.KIND));
        assertTrue(backlogAlarms().getFirst().startsWith("Consumer group abandoned holds 2 MiB"));

        purge("T");
        assertRecovers("T");
    }

    private void fillUntilRefused(String topic, String... readers) {
        int minutesMax = minutes + MESSAGES_PER_DISK;
        while (passAMinute(topic, readers).equals("stored")) {
            assertTrue(minutes < minutesMax, "no send was refused");
        }
        assertEquals(List.of("topic " + topic), subjects("DISK_FULL"));
    }

    private void purge(String topic) {
        group.engine
                .retention()
                .policies()
                .purge(topic, Long.MAX_VALUE, "ann", true, group.reply(""));
    }

    private void assertRecovers(String topic, String... readers) {
        measureFor(60);
        assertEquals(List.of(), subjects(HolderAlarms.KIND));
        assertEquals(List.of(), subjects("DISK_FULL"));
        assertEquals(List.of(), subjects("DISK_PRESSURE"));
        assertEquals("stored", passAMinute(topic, readers));
    }

    /** Sends a message, which the readers consume, and returns the result of the send. */
    private String passAMinute(String topic, String... readers) {
        String result = send(topic, draft());
        long queue = Objects.requireNonNull(group.engine.view().topic(topic)).queue(0);
        for (String reader : readers) {
            group.engine
                    .offsets()
                    .updateOffsets(
                            reader,
                            new long[] {queue},
                            new long[] {group.store.queue(queue).nextOffset()},
                            group.completion(""));
        }
        measureFor(60);
        minutes++;
        return result;
    }

    private void measureFor(int seconds) {
        for (int i = 0; i < seconds; i += 10) {
            long used =
                    group.engine.view().topics().stream()
                            .mapToLong(group.engine.view().queues()::bytes)
                            .sum();
            group.disk(new DiskUsage(DISK_BYTES, DISK_BYTES - used));
            group.advanceMs(10_000);
        }
    }

    private List<String> backlogAlarms() {
        return group.engine.alarms().list().stream()
                .filter(alarm -> alarm.kind().equals(HolderAlarms.KIND))
                .map(ReplicaAlarm::message)
                .toList();
    }
}
