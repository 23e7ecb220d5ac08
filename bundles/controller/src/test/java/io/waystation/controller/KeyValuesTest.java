package io.waystation.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;

class KeyValuesTest {
    private static final ChangeKeyValues FIRST =
            new ChangeKeyValues(7, 0, Map.of("a", "secret", "b", "2"));

    @Test
    void appliesChangeOnceAndOnlyAtExpectedRevision() {
        KeyValues first = confirmed(KeyValues.EMPTY, FIRST);
        assertEquals(Verdict.ALREADY_APPLIED, first.apply(FIRST).verdict());
        ChangeKeyValues late = new ChangeKeyValues(8, 0, Map.of("a", "3"));
        assertEquals(Verdict.STALE_VERSION, first.apply(late).verdict());
        ChangeKeyValues next = new ChangeKeyValues(9, 1, Map.of("a", ""));
        KeyValues second = confirmed(first, next);
        assertEquals(Map.of("b", "2"), second.values());
        assertEquals(Optional.empty(), KeyValues.EMPTY.outcome(FIRST));
        assertEquals(Optional.of(true), second.outcome(FIRST));
        assertEquals(Optional.of(true), second.outcome(next));
        assertEquals(Optional.of(false), second.outcome(late));
    }

    @Test
    void enforcesSizeLimits() {
        KeyValues full = KeyValues.EMPTY;
        for (int i = 0; i < KeyValues.VALUES_MAX; i++) {
            full = confirmed(full, new ChangeKeyValues(i, i, Map.of("key" + i, "x")));
        }
        assertEquals(KeyValues.RECENT_MAX, full.recentRequestIds().size());
        ChangeKeyValues more = new ChangeKeyValues(-1, full.revision(), Map.of("more", "x"));
        assertEquals(Verdict.INVALID, full.apply(more).verdict());
        String tooLong = "x".repeat(KeyValues.VALUE_CHARS_MAX + 1);
        ChangeKeyValues longer = new ChangeKeyValues(-1, full.revision(), Map.of("key1", tooLong));
        assertEquals(Verdict.INVALID, full.apply(longer).verdict());
    }

    /** Password hashes must stay out of logs, just like passwords. */
    @Test
    void toStringOmitsValues() {
        assertFalse((FIRST + "" + confirmed(KeyValues.EMPTY, FIRST)).contains("secret"));
    }

    private static KeyValues confirmed(KeyValues before, ChangeKeyValues command) {
        KeyValues.Result result = before.apply(command);
        assertEquals(Verdict.CONFIRMED, result.verdict());
        return result.keyValues();
    }
}
