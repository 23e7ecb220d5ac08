package io.waystation.broker.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

class BackupThrottleTest {
    private final List<Long> reported = new ArrayList<>();
    private long nowNs;
    private long position;

    @Test
    void pausesOnlyWhileTheGroupIsWritten() {
        BackupThrottle throttle = throttle(10);
        assertEquals(0, pauseAfterMs(throttle, 5, false));
        assertEquals(45, pauseAfterMs(throttle, 5, true));
        assertEquals(18, pauseAfterMs(throttle, 2, true), "a pause does not count as work");
        assertEquals(1_000, pauseAfterMs(throttle, 60_000, true));
        assertEquals(0, pauseAfterMs(throttle, 5, false));
        assertEquals(5, reported.size());
    }

    @Test
    void neverPausesAtOneHundredPercent() {
        assertEquals(0, pauseAfterMs(throttle(100), 5, true));
    }

    private BackupThrottle throttle(int dutyPercent) {
        return new BackupThrottle(
                (bytes, _) -> reported.add(bytes),
                dutyPercent,
                () -> position,
                () -> nowNs,
                ns -> nowNs += ns);
    }

    private long pauseAfterMs(BackupThrottle throttle, long workMs, boolean isWritten) {
        nowNs += TimeUnit.MILLISECONDS.toNanos(workMs);
        position += isWritten ? 1 : 0;
        long beforeNs = nowNs;
        throttle.copied(1, 2);
        return TimeUnit.NANOSECONDS.toMillis(nowNs - beforeNs);
    }
}
