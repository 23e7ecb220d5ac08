package io.waystation.broker.group.pending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.StateKeys;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Recalls and cancellations among many scheduled messages that are due together. */
final class TimerSearchTest {
    private static final int TIMERS = 12_000;
    private static final int ROWS_PER_TASK_MAX = 5_000;

    private GroupFixture group = new GroupFixture().started();
    private final long dueMs = group.environment.wallMs() + 60_000;
    private long rowsBeforeTask;
    private long rowsOfLongestTask;

    @BeforeEach
    void schedule() {
        for (int i = 0; i < TIMERS; i++) {
            schedule(dueMs, "k" + i);
            if ((i + 1) % 1_000 == 0) {
                group.executor.run();
            }
        }
        group.drainEvents();
    }

    @Test
    void noTaskReadsAllTimersOfAStoreThatWasJustOpened() {
        group = new GroupFixture(group.store, true, GroupSetup.Retention.FOREVER).started();
        group.drainEvents();
        rowsBeforeTask = group.store.rowsScanned();
        group.executor.afterEachTask(this::countRows);

        IntStream.range(0, 20).forEach(i -> cancel(dueMs + 500, "k" + (TIMERS - 2 - i)));
        recall(dueMs, "k" + (TIMERS - 1));
        group.executor.run();

        assertEquals(Collections.nCopies(21, " done"), group.drainEvents());
        assertEquals(TIMERS - 21, timers());
        assertTrue(rowsOfLongestTask <= ROWS_PER_TASK_MAX, rowsOfLongestTask + " rows");
    }

    @Test
    void laterSearchesReadOnlyTheRowsAroundTheirKey() {
        cancel(dueMs, "unknown");
        group.executor.run();
        long before = group.store.rowsScanned();

        recall(dueMs, "k9000");
        recall(dueMs, "unknown");
        group.executor.run();

        long rows = group.store.rowsScanned() - before;
        assertEquals(TIMERS - 1, timers());
        assertTrue(rows <= 3_000, rows + " rows");
    }

    @Test
    void aRecallOrCancellationEndsEveryCopyThatIsDueAtTheSameTime() {
        for (String key : List.of("k1", "k2")) {
            schedule(dueMs, key);
            // A reused message object with a relative delay has the same id.
            schedule(dueMs + 900, key);
        }
        group.executor.run();
        group.drainEvents();

        recall(dueMs, "k1");
        cancel(dueMs, "k2");
        group.executor.run();

        assertEquals(List.of(" done", " done"), group.drainEvents());
        assertEquals(TIMERS, timers());
    }

    @Test
    void aSendDoesNotWaitForEarlierRecalls() {
        IntStream.range(0, 100).forEach(i -> recall(dueMs, "k" + (TIMERS - 1 - i)));
        group.send("T", 0, "now");
        group.executor.run();
        assertEquals("stored T/0@0", group.drainEvents().getFirst());
    }

    @Test
    void aMessageThatIsScheduledDuringASearchStays() {
        recall(dueMs, "later");
        schedule(dueMs, "later");
        group.executor.run();
        assertTrue(group.drainEvents().contains(" refused OVER"));
        assertEquals(TIMERS + 1, timers());
    }

    @Test
    void theEndOfTheMastershipRefusesEachSearchOnce() {
        recall(dueMs, "unknown");
        recall(dueMs, "k" + (TIMERS - 1));
        group.engine.replication().detach();
        group.executor.run();
        assertEquals(2, Collections.frequency(group.drainEvents(), " refused NOT_MASTER"));
        assertEquals(TIMERS, timers());
    }

    @Test
    void findsEachMessageWhileOthersAreAddedAmongThoseAlreadySearched() {
        Random random = new Random(1);
        Map<String, Long> pending = new HashMap<>();
        List<String> keys = new ArrayList<>();
        for (int round = 0; round < 12; round++) {
            for (int i = 0; i < 800; i++) {
                String key = round + "-" + i;
                // The later rounds crowd a few milliseconds, which makes their blocks overflow.
                long timeMs = dueMs - 20 + random.nextInt(round < 4 ? 40 : 2);
                pending.put(key, timeMs);
                keys.add(key);
                schedule(timeMs, key);
            }
            cancel(dueMs + 970 + random.nextInt(40), "unknown");
            group.executor.run();
            for (int i = 0; i < 20; i++) {
                String key = keys.remove(random.nextInt(keys.size()));
                long timeMs = pending.remove(key);
                if (random.nextBoolean()) {
                    recall(timeMs, key);
                } else {
                    cancel(timeMs - 1_000 + random.nextInt(2_001), key);
                }
            }
            cancel(pending.get(keys.getFirst()) + 1_001, keys.getFirst());
            cancel(pending.get(keys.getLast()) - 1_001, keys.getLast());
            group.executor.run();
            assertEquals(TIMERS + pending.size(), timers(), "round " + round);
        }
    }

    private void countRows() {
        rowsOfLongestTask = Math.max(rowsOfLongestTask, group.store.rowsScanned() - rowsBeforeTask);
        rowsBeforeTask = group.store.rowsScanned();
    }

    private int timers() {
        int[] count = {0};
        StateKeys.scan(group.store.state(), StateKeys.TIMER, (_, _) -> count[0]++);
        return count[0];
    }

    private void schedule(long timeMs, String key) {
        long[] keys = {KeyHash.of("T", key)};
        group.send("T", 1, List.of(GroupFixture.draft("m", "").deliverAt(timeMs).keyed(keys, 1)));
    }

    private void recall(long timeMs, String key) {
        group.engine.pending().recall(timeMs, KeyHash.of("T", key), group.completion(""));
    }

    private void cancel(long timeMs, String key) {
        group.engine.pending().cancel(timeMs, KeyHash.of("T", key), group.completion(""));
    }
}
