package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Map;

final class FlushPolicyTest extends StoreFixture {
    private static final int MIB = 1 << 20;

    @Test
    void idleFlusherDoesNotWaitForFullGeneration() {
        feed.message(QUEUE, 0, ByteBuffer.allocate(MIB));
        feed.commit();
        feed.message(QUEUE, 0, ByteBuffer.allocate(MIB));
        feed.commit();

        RetentionTest.await(() -> store.status().storedPosition() > 0);
        assertEquals(store.status().appliedPosition(), store.status().storedPosition());
    }

    @Test
    void delayedFlushNeedsNoFurtherWrite() {
        for (int flush = 0; flush < 10; flush++) {
            feed.message(QUEUE, 0, ByteBuffer.allocate(MIB));
            feed.commit();
            feed.message(QUEUE, 0, ByteBuffer.allocate(MIB));
            feed.commit();

            long applied = store.status().appliedPosition();
            RetentionTest.await(() -> store.status().storedPosition() == applied);
        }
    }

    @Test
    void onlyFullGenerationFollowsAnotherFlushAtOnce() {
        assertEquals(30_000_000, FlushPolicy.delayNs(false, 10_000_000));
        assertEquals(0, FlushPolicy.delayNs(false, 50_000_000));
        assertEquals(0, FlushPolicy.delayNs(true, 10_000_000));
    }

    @Test
    void manyActiveQueuesPostponeTheFlush() {
        FlushPolicy policy = policy("store.flush", "sync");

        assertTrue(policy.isWorthFlushing(2 * MIB, 256));
        assertFalse(policy.isWorthFlushing(2 * MIB, 257));
        assertTrue(policy.isWorthFlushing(4 * MIB, 512));
    }

    @Test
    void asyncModeWaitsForFullGeneration() {
        FlushPolicy policy = policy("store.flush", "async");

        assertFalse(policy.isWorthFlushing(8 * MIB - 1, 1));
        assertTrue(policy.isFull(8 * MIB));
    }

    @Test
    void largerTransactionSizeAlsoEnlargesEarlyFlushes() {
        FlushPolicy policy = policy("store.lmdb.bytes", Integer.toString(64 * MIB));

        assertFalse(policy.isWorthFlushing(16 * MIB - 1, 1));
        assertTrue(policy.isWorthFlushing(16 * MIB, 1));
    }

    private static FlushPolicy policy(String key, String value) {
        return FlushPolicy.of(StoreSettings.of(Map.of(key, value)));
    }
}
