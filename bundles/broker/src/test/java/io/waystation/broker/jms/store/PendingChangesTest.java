package io.waystation.broker.jms.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

class PendingChangesTest {

    @Test
    void aChangeIsPendingUntilItsOwnFlushCommits() {
        PendingChanges pending = new PendingChanges();
        byte[] once = Table.PAYLOAD.key(1);
        byte[] twice = Table.PAYLOAD.key(2);
        pending.add(once, new byte[] {1}, true);
        pending.add(twice, new byte[] {1}, true);
        var first = pending.flush();
        var empty = pending.flush();
        pending.add(twice, new byte[] {2}, false);
        var second = pending.flush();
        assertArrayEquals(new byte[] {1}, pending.get(once).value);

        pending.committed(first);
        pending.committed(empty);
        assertNull(pending.get(once));
        assertArrayEquals(new byte[] {2}, pending.get(twice).value);

        pending.committed(second);
        assertEquals(0, pending.size());
    }
}
