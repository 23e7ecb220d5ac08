package io.waystation.benchmark.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.function.LongSupplier;

final class BackgroundWritesTest {
    private long nowMs;

    private long endMs(LongSupplier writtenBytes) throws Exception {
        new BackgroundWrites(writtenBytes, length -> nowMs += length.toMillis()).awaitEnd();
        return nowMs;
    }

    @Test
    void waitsForWritesThatBeginASecondAfterTheTurn() throws Exception {
        assertEquals(3_250, endMs(() -> Math.clamp(nowMs, 1_000L, 3_000L) * 10_000));
    }

    @Test
    void ignoresTheLogsOfIdleServers() throws Exception {
        assertEquals(1_250, endMs(() -> nowMs * 50));
    }

    @Test
    void failsIfTheWritesNeverEnd() {
        assertThrows(IllegalStateException.class, () -> endMs(() -> nowMs * 10_000));
    }
}
