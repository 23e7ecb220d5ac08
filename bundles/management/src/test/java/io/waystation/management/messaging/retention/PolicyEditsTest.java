package io.waystation.management.messaging.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.settings.data.DataSetting;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Map;

final class PolicyEditsTest {
    @ParameterizedTest
    @CsvSource({
        "age=30d, size, 100GB, age=30d size=100GiB",
        "age=30d size=1GB, age, 60d, age=60d size=1GiB",
        "age=30d, quota, 1GB, quota=1GiB",
        "age=30d, untilConsumed, 1h, age=30d untilConsumed=1h",
        "age=1h, untilConsumed, 2h, age=unlimited untilConsumed=2h",
        "untilConsumed=1h, size, 1GB, size=1GiB untilConsumed=1h",
        "untilConsumed=1h, age, 30d, age=30d size=unlimited",
        "quota=1GB, size, 1MB, size=1MiB"
    })
    void aNarrowerPolicyKeepsTheLimitsThatItDoesNotName(
            String wider, String limit, String value, String expected) {
        assertEquals(
                expected, edits("pay*", wider, 1).apply("payments", Map.of(limit, value)).text());
    }

    @Test
    void aDefaultPolicyPassesOnTheAgeThatWasInForce() {
        assertEquals(
                "age=30d size=1GiB",
                edits("%DLQ%*", "age=14d", 0).apply("%DLQ%billing", Map.of("size", "1GB")).text());
    }

    @ParameterizedTest
    @CsvSource({
        "age, 2w, age=14d",
        "age, 1y, age=365d",
        "age, 6m, age=6min",
        "size, 6M, size=6MiB",
        "size, 1.1GB, size=1181116007B"
    })
    void acceptsCommonUnits(String limit, String value, String expected) {
        assertEquals(
                expected, edits("other", "", 1).apply("payments", Map.of(limit, value)).text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"age", "untilConsumed"})
    void refusesAnAgeInMinutesOrMonths(String limit) {
        String message =
                assertThrows(
                                IllegalArgumentException.class,
                                () -> edits("other", "", 1).apply("payments", Map.of(limit, "6M")))
                        .getMessage();
        assertTrue(message.contains("minutes or months"), message);
    }

    private static PolicyEdits edits(String pattern, String limits, long version) {
        return new PolicyEdits(
                Map.of(pattern, new DataSetting(limits, version, "", true)),
                Duration.ofDays(30)::toMillis);
    }
}
