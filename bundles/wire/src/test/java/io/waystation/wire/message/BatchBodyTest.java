package io.waystation.wire.message;

import static io.waystation.wire.message.StoredMessageTest.utf8;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

class BatchBodyTest {

    private static ByteBuffer batch() {
        ByteBuffer out = ByteBuffer.allocate(1000);
        BatchBody.append(out, 7, utf8("one"), utf8("a\u0001b\u0002"));
        BatchBody.append(out, 0, utf8(""), utf8(""));
        BatchBody.append(out, -1, utf8("three"), utf8(""));
        return out.flip();
    }

    @Test
    void iteratesOverMessages() {
        BatchBody batch = new BatchBody(batch());
        assertTrue(batch.next());
        assertEquals(7, batch.flag());
        assertEquals(utf8("one"), batch.body());
        assertEquals(utf8("a\u0001b\u0002"), batch.properties());
        assertTrue(batch.next());
        assertEquals(0, batch.body().remaining());
        assertTrue(batch.next());
        assertEquals(-1, batch.flag());
        assertEquals(utf8("three"), batch.body());
        assertFalse(batch.next());
    }

    @Test
    void refusesEveryTruncationBetweenMessages() {
        ByteBuffer complete = batch();
        int first = complete.getInt(0);
        int second = first + complete.getInt(first);
        for (int length = 1; length < complete.limit(); length++) {
            if (length == first || length == second) {
                continue;
            }
            BatchBody truncated = new BatchBody(complete.duplicate().limit(length));
            assertThrows(MessageFormatException.class, () -> readAll(truncated), "at " + length);
        }
    }

    @Test
    void refusesImpossibleLengths() {
        assertRefused(0, 21);
        assertRefused(0, Integer.MAX_VALUE);
        assertRefused(0, -1);
        assertRefused(16, -1);
        assertRefused(16, Integer.MAX_VALUE);
        assertRefused(16, 4);
    }

    private static void assertRefused(int at, int value) {
        ByteBuffer bytes = batch().putInt(at, value);
        assertThrows(MessageFormatException.class, () -> readAll(new BatchBody(bytes)));
    }

    private static void readAll(BatchBody batch) {
        int rest = 1000;
        while (batch.next() && rest-- > 0) {
            batch.body();
            batch.properties();
        }
    }
}
