package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.GroupName;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Settings, pins and conditions for tests of stores that reclaim space. */
final class Reclaiming {
    static final List<byte[]> PINS = List.of(new byte[] {'~', 0}, new byte[] {'~', 1});
    static final int SEGMENT_BYTES = 256 << 10;

    private static final long TIMEOUT_NS =
            TimeUnit.SECONDS.toNanos(Long.getLong("waystation.waitS", 180));

    private Reclaiming() {}

    /**
     * Returns settings whose segments are smaller than a node allows, so that little data makes
     * many.
     */
    static StoreSettings withTinySegments(Map<String, String> values) {
        StoreSettings other = StoreSettings.of(values);
        return new StoreSettings(
                other.flush(),
                other.flushIntervalMs(),
                SEGMENT_BYTES,
                other.tailBytes(),
                other.lmdbBytes(),
                other.lmdbIntervalMs(),
                other.stateBytesMax(),
                other.journal());
    }

    static LmdbGroupStore open(Path directory, int flushIntervalMs) {
        return LmdbGroupStore.open(
                new GroupName("reclaim"),
                directory,
                withTinySegments(
                        Map.of(
                                "store.flush",
                                "async",
                                "store.lmdb.bytes",
                                "65536",
                                "store.lmdb.intervalMs",
                                "" + flushIntervalMs,
                                "store.tail.bytes",
                                "4194304",
                                "store.journal.fileBytes",
                                "1048576",
                                "store.journal.firstFileBytes",
                                "65536")));
    }

    /** Returns the state key that pins an entry. Both prefixes are used. */
    static byte[] pin(long position) {
        return ByteBuffer.allocate(2 + Long.BYTES)
                .put(PINS.get((int) (position % 2)))
                .putLong(position)
                .array();
    }

    static void scrub(GroupStore store) {
        StoreScrub scrub = store.scrub();
        long bytes = 0;
        while (bytes != StoreScrub.DONE) {
            bytes = scrub.step();
        }
        assertEquals(Optional.empty(), store.damage());
    }

    static void await(GroupStore store, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(
                    System.nanoTime() - startNs < TIMEOUT_NS,
                    () -> "timed out with " + store.reclaimStatus());
            LockSupport.parkNanos(2_000_000);
        }
    }
}
