package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.KeyValues;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

final class KeyValueHistoryTest {
    private static final NodeId NODE = new NodeId("n1");

    private final KeyValueHistory history = new KeyValueHistory(KeyValues.EMPTY);
    private final Random random = new Random(1);
    private KeyValues current = KeyValues.EMPTY;

    private void change(Map<String, String> changes) {
        current =
                current.apply(new ChangeKeyValues(random.nextLong(), current.revision(), changes))
                        .keyValues();
        history.advance(current);
    }

    private KeyValueDelta deltaFor(KeyValues known) {
        return Objects.requireNonNull(history.deltaFor(NODE, known.version(), 0));
    }

    @Test
    void everyEarlierCopyIsBroughtUpToDate() {
        List<KeyValues> copies = new ArrayList<>();
        for (int i = 0; i < 2 * KeyValueHistory.STEPS_MAX; i++) {
            copies.add(current);
            change(Map.of("key" + random.nextInt(20), random.nextInt(3) == 0 ? "" : "v" + i));
        }
        for (int i = 0; i < copies.size(); i++) {
            KeyValueDelta delta = deltaFor(copies.get(i));
            KeyValues base = i < KeyValueHistory.STEPS_MAX ? KeyValues.EMPTY : copies.get(i);
            assertEquals(base.version(), delta.base());
            assertEquals(current, delta.applyTo(base));
        }
        assertEquals(Map.of(), deltaFor(current).changes());
    }

    @Test
    void aCopyFromAnotherHistoryIsReplacedDespiteItsRevision() {
        change(Map.of("a", "1"));
        KeyValues beforeRestore = new KeyValues(1, Map.of("b", "2"), List.of(99L));
        assertEquals(KeyValues.EMPTY.version(), deltaFor(beforeRestore).base());
        assertEquals(Map.of("a", "1"), deltaFor(beforeRestore).changes());
    }

    @Test
    void aLargeDeltaIsNotRepeatedAtEachRetry() {
        Map<String, String> users = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            users.put("client-user." + i, "x");
        }
        change(users);
        KeyValues.Version none = KeyValues.EMPTY.version();
        assertNotNull(history.deltaFor(NODE, none, 0));
        assertNull(history.deltaFor(NODE, none, KeyValueHistory.RESEND_PAUSE_NS - 1));
        assertNotNull(history.deltaFor(NODE, current.version(), 1));
        assertNotNull(history.deltaFor(new NodeId("n2"), none, 1));
        assertNotNull(history.deltaFor(NODE, none, KeyValueHistory.RESEND_PAUSE_NS));
    }
}
