package io.waystation.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.controller.conversion.SharedLimits;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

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
    void findsExactlyTheChangedEntries() {
        KeyValues before =
                new KeyValues(
                        1, Map.of("a", "1", "c", "1", "d", "1", "f", "1", "g", "1"), List.of());
        KeyValues after =
                new KeyValues(2, Map.of("b", "2", "c", "1", "d", "2", "e", "2"), List.of());
        assertEquals(
                Map.of("a", "", "b", "2", "d", "2", "e", "2", "f", "", "g", ""),
                after.changesSince(before));
        assertEquals(before.values(), after.valuesAfter(before.changesSince(after)));
        assertEquals(after.values(), after.changesSince(KeyValues.EMPTY));
        assertEquals(Map.of(), after.changesSince(after));
    }

    @Test
    void anOldCommandKeepsItsLimits() {
        KeyValues full = KeyValues.EMPTY;
        for (int i = 0; i < 500; i++) {
            full = confirmed(full, old(full, Map.of("key" + i, "x"), SharedLimits.ORIGINAL));
        }
        assertEquals(KeyValues.RECENT_MAX, full.recentRequestIds().size());
        for (Map<String, String> change :
                List.of(Map.of("more", "x"), Map.of("key1", "x".repeat(1_001)))) {
            assertEquals(
                    Verdict.INVALID,
                    full.apply(old(full, change, SharedLimits.ORIGINAL)).verdict());
            confirmed(full, full.command(-1, change));
        }
    }

    private static Map<String, String> entries(String prefix, int count, int chars) {
        return IntStream.range(0, count)
                .boxed()
                .collect(Collectors.toMap(i -> prefix + i, _ -> "x".repeat(chars)));
    }

    private static ChangeKeyValues old(
            KeyValues base, Map<String, String> changes, SharedLimits limits) {
        return new ChangeKeyValues(base.revision() + 1, base.revision(), changes, limits);
    }

    private static ChangeKeyValues extended(KeyValues base, Map<String, String> changes) {
        return old(base, changes, SharedLimits.EXTENDED);
    }

    @Test
    void clientUsersAndOtherEntriesDoNotShareALimit() {
        for (Map<String, String> most :
                List.of(
                        entries(DocumentType.CLIENT_USER.key(), 16_000, 1),
                        entries(DocumentType.CLIENT_USER.key(), 5_161, 1_000))) {
            KeyValues users = confirmed(KeyValues.EMPTY, extended(KeyValues.EMPTY, most));
            KeyValues full = confirmed(users, extended(users, entries("account.", 1_000, 1)));

            ChangeKeyValues user = extended(full, entries("client-user.more", 1, 1_000));
            assertEquals(Verdict.INVALID, full.apply(user).verdict());
            assertEquals(
                    Verdict.INVALID, full.apply(extended(full, Map.of("token.a", "x"))).verdict());
        }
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
