package io.waystation.launcher.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.ZoneId;

class TimestampsTest {
    private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @CsvSource({
        "2026-12-25 08:52:00, 2026-12-25T07:52:00Z",
        "2026/1/5 8:52, 2026-01-05T07:52:00Z",
        "2026-12-25, 2026-12-24T23:00:00Z",
        "2026-12-25T08:52:00.123Z, 2026-12-25T08:52:00.123Z",
        "2026-12-25T08:52:00+05:30, 2026-12-25T03:22:00Z",
        "2026-12-25 08:52:00 +0800, 2026-12-25T00:52:00Z"
    })
    void parsesTimestamp(String text, Instant expected) {
        assertEquals(expected, Timestamps.parse(text, ZONE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"01/02/2026", "2026-02-30", "2026-10-25 02:30:00"})
    void rejectsAmbiguousAndImpossibleTimes(String text) {
        assertThrows(RuntimeException.class, () -> Timestamps.parse(text, ZONE));
    }
}
