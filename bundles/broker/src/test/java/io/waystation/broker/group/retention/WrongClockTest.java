package io.waystation.broker.group.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.memory.MemoryGroupStore;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.List;

/**
 * Tests timers, transactions and age retention when the wall clock is wrong or the group was down.
 */
final class WrongClockTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long FOUR_DAYS_MS = 96 * HOUR_MS;
    private static final GroupSetup.Retention RULES =
            new GroupSetup.Retention(72 * HOUR_MS, 0, 100);

    private GroupFixture group = new GroupFixture(new MemoryGroupStore(), true, RULES).started();

    @Test
    void aDelayCountsFromTheCorrectedClock() {
        runOnceEightHoursAhead();
        send(GroupFixture.draft("late", "").deliverAt(group.environment.wallMs() + 2 * HOUR_MS));
        group.advanceMs(2 * HOUR_MS - 1_000);
        assertEquals(List.of(), group.bodies("T", 0));
        group.advanceMs(1_000);
        assertEquals(List.of("late"), group.bodies("T", 0));
    }

    @Test
    void aTransactionCheckCountsFromTheCorrectedClock() {
        runOnceEightHoursAhead();
        group.producers.add("P");
        send(half());
        group.advanceMs(7_000);
        assertEquals(1, group.checks.size());
    }

    @Test
    void aJumpDoesNotAbandonOpenTransactions() {
        send(half());
        restart(FOUR_DAYS_MS);
        group.advanceMs(60_000);
        assertEquals(List.of(), group.bodies(Names.DISCARDED_HALF_TOPIC, 0));
        group.producers.add("P");
        group.advanceMs(2_000);
        assertEquals(1, group.checks.size());
    }

    @Test
    void aStartFourDaysAheadPausesAgeRetentionForADayOfRunningTime() {
        send(GroupFixture.draft("a", ""));
        restart(FOUR_DAYS_MS);
        run(12 * HOUR_MS);
        assertEquals(List.of("a"), group.bodies("T", 0));
        assertTrue(isPaused());

        restart(HOUR_MS / 2);
        run(12 * HOUR_MS - 60_000);
        assertEquals(List.of("a"), group.bodies("T", 0), "the pause survives a restart");
        run(HOUR_MS / 2);
        assertEquals(List.of(), group.bodies("T", 0));
        assertFalse(isPaused());
    }

    @Test
    void aJumpWhileRunningPausesAgeRetention() {
        send(GroupFixture.draft("a", ""));
        group.environment.setWallMs(group.environment.wallMs() + FOUR_DAYS_MS);
        group.engine.retention().trimExpired(group.completion("trim"));
        group.advanceMs(60_000);
        assertEquals(List.of("a"), group.bodies("T", 0));
        assertTrue(isPaused());
    }

    @Test
    void idleTimeIsNotDowntime() {
        send(GroupFixture.draft("a", ""));
        run(3 * HOUR_MS);
        restart(60_000);
        group.advanceMs(20_000);
        assertFalse(isPaused());
    }

    @Test
    void aConfirmationEndsThePausePermanently() {
        send(GroupFixture.draft("old", ""));
        restart(FOUR_DAYS_MS);
        send(GroupFixture.draft("new", ""));
        group.advanceMs(2_000);
        group.engine.retention().resume(group.completion("resume"));
        group.executor.run();
        assertFalse(isPaused());
        restart(1_000);
        group.advanceMs(10_000);
        assertEquals(List.of("new"), group.bodies("T", 0));
    }

    @Test
    void theCheckpointKeepsItsFormat() {
        send(GroupFixture.draft("a", ""));
        restart(FOUR_DAYS_MS);
        group.advanceMs(1_000);
        assertEquals(
                "000001a32cf5c3e8000000000526581800000000149970000000000000000000",
                HexFormat.of().formatHex(group.store.state().get(new byte[] {'K'})));
    }

    /** Advances the clock in steps of a minute, which is cheaper than one tick per second. */
    private void run(long ms) {
        for (long left = ms; left > 0; left -= 60_000) {
            group.environment.advanceMs(60_000);
            group.executor.run();
        }
    }

    private static MessageDraft half() {
        return GroupFixture.draft("half", "")
                .half(new MessageDraft.Half("P", MessageDraft.Half.NO_IMMUNITY));
    }

    private boolean isPaused() {
        return group.engine.alarms().list().stream()
                .anyMatch(alarm -> alarm.kind().equals("RETENTION_PAUSED"));
    }

    private void runOnceEightHoursAhead() {
        restart(8 * HOUR_MS);
        group.send("T", 1, "from the future");
        group.executor.run();
        restart(-8 * HOUR_MS);
    }

    private void send(MessageDraft draft) {
        group.send("T", 0, List.of(draft));
        group.executor.run();
    }

    private void restart(long laterMs) {
        group.engine.replication().detach();
        group.executor.run();
        long wallMs = group.environment.wallMs() + laterMs;
        group = new GroupFixture(group.store, true, RULES);
        group.environment.setWallMs(wallMs);
        group.started();
    }
}
