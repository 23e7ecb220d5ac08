package io.waystation.migration.move;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

final class MoveTest {
    @ParameterizedTest
    @CsvSource({
        "a, a, true",
        "a, ab, false",
        "*, a, true",
        "a*, ab, true",
        "*b, ab, true",
        "a*a, a, false",
        "a*b*c, axbxc, true",
        "a*b*c, acb, false",
        "a|b, a, false",
        "'', a, false"
    })
    void matchesPatterns(String pattern, String topic, boolean matches) {
        assertEquals(matches, Move.matches(pattern, topic));
    }

    @Test
    void aSendRestartsTheQuietTimeAndASlowCheckDoesNotShortenIt() {
        AtomicLong nowNs = new AtomicLong();
        Stopwatches watches = new Stopwatches(nowNs::get);
        Duration quiet = Duration.ofNanos(10);

        assertFalse(watches.hasLasted("topic", 1, 0, quiet));
        assertFalse(watches.hasLasted("topic", 2, nowNs.addAndGet(10), quiet));
        nowNs.set(30);
        assertFalse(watches.hasLasted("topic", 2, 19, quiet));
        assertTrue(watches.hasLasted("topic", 2, 20, quiet));
    }
}
