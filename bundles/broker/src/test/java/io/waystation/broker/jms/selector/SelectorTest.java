package io.waystation.broker.jms.selector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SelectorTest {
    private final JmsFields message =
            new JmsFields()
                    .with(
                            JmsField.PROPERTIES,
                            Map.of(
                                    "s",
                                    "it's_50%",
                                    "b",
                                    (byte) 3,
                                    "text",
                                    "3",
                                    "many",
                                    "a".repeat(5_000)));

    @Test
    void matches() {
        Stream.of(
                        " ",
                        "3 = b",
                        "b * 2 BETWEEN 5 AND 6.5",
                        "JMSDeliveryMode = 'PERSISTENT' AND JMSPriority = 4",
                        "s LIKE 'it''s%'",
                        "s like '%!_5_!%' escape '!'",
                        "s NOT LIKE '%5'",
                        "NOT s LIKE 'x'",
                        "s <> 'a LIKE b' AND missing IS NULL",
                        "many LIKE '%a%a'",
                        "(".repeat(64) + "b = 3" + ")".repeat(64),
                        "(0+".repeat(64) + "b" + ")".repeat(64) + "=3")
                .forEach(text -> assertTrue(Selector.parse(text).matches(message, 1), text));
    }

    @Test
    void notNegatesTheWholeComparison() {
        Stream.of(
                        "NOT b = 4",
                        "not not b = 3",
                        "NOT b = 4 AND b = 3",
                        "NOT b = 3 OR b = 3",
                        "(NOT b + 1 > 4) AND NOT (b) = 4",
                        "NOT b BETWEEN 4 AND 5 AND b = 3",
                        "NOT b NOT BETWEEN 2 AND 4",
                        "NOT s IN ('x', 'y') AND NOT s IS NULL AND s IS NOT NULL",
                        "NOT s NOT LIKE 'it%' AND NOT s = 'NOT'",
                        "NOT (".repeat(64) + "b = 3" + ")".repeat(64))
                .forEach(text -> assertTrue(Selector.parse(text).matches(message, 1), text));
        Stream.of("NOT b = 3", "NOT missing = 3", "NOT b = 4 AND b = 4")
                .forEach(text -> assertFalse(Selector.parse(text).matches(message, 1), text));
    }

    @Test
    void aNumberNeedsNoSpaceBeforeAKeyword() {
        for (String three : List.of("3", "3L", "03", "0x3", "3.", "3.0", ".3e1", "30E-1")) {
            String text = "NOT b = " + three + "OR b = 3";
            assertTrue(Selector.parse(text).matches(message, 1), text);
        }
        Stream.of("NOT b = 4AND b = 4", "NOT 3BETWEEN 4AND 5AND b = 4")
                .forEach(text -> assertFalse(Selector.parse(text).matches(message, 1), text));
    }

    @Test
    void doesNotMatchWhatIsFalseOrUnknown() {
        Stream.of(
                        "text = 3",
                        "missing LIKE '%'",
                        "missing NOT LIKE 'x'",
                        "NOT (missing LIKE 'x')",
                        "b LIKE '3'",
                        "s * 2 = 4",
                        "s LIKE '.*'",
                        "many LIKE '" + "%a".repeat(100) + "b'")
                .forEach(text -> assertFalse(Selector.parse(text).matches(message, 1), text));
    }

    @Test
    void rejectsInvalidAndOversizedSelectors() {
        for (String text :
                List.of(
                        "b =",
                        "b == 3",
                        "b = 3 b",
                        "'open",
                        "LIKE 'x'",
                        "s LIKE 3",
                        "NULL LIKE 'x'",
                        "s LIKE 'x' ESCAPE 'ab'",
                        "XPATH '/a'",
                        "(".repeat(65) + "b" + ")".repeat(65),
                        "NOT ".repeat(2_000) + "b",
                        "b".repeat(9_000))) {
            WireException error =
                    assertThrows(WireException.class, () -> Selector.parse(text), text);
            assertEquals(JmsError.INVALID_SELECTOR.code(), error.responseCode());
            assertTrue(error.codedMessage().codes().contains(":SELECTOR_"), "the cause has a code");
        }
    }
}
