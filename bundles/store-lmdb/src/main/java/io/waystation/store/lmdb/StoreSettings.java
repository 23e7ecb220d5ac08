package io.waystation.store.lmdb;

import io.waystation.spi.Check;
import io.waystation.store.lmdb.journal.JournalSettings;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * Settings of the stores of a node; each component names its key and default.
 *
 * @param flush {@code store.flush} = {@code sync}: when an append counts as durable
 * @param flushIntervalMs {@code store.flush.intervalMs} = 500: how long an append can wait for the
 *     device under {@code async}; 10 to 60,000
 * @param segmentBytes {@code store.segment.bytes} = 512 MiB: of the log in one segment; 1 MiB to 16
 *     GiB. What is trimmed goes from the disk by segments
 * @param tailBytes {@code store.tail.bytes} = 64 MiB: memory for what is not in LMDB yet; 4 MiB to
 *     4 GiB
 * @param lmdbBytes {@code store.lmdb.bytes} = 8 MiB: how much goes to LMDB at once; 64 KiB to 256
 *     MiB
 * @param lmdbIntervalMs {@code store.lmdb.intervalMs} = 1000: how long something can be kept from
 *     LMDB; 10 to 600,000
 * @param stateBytesMax {@code store.state.bytesMax} = 64 GiB: what the state can grow to; takes
 *     address space only
 * @param journal {@code store.journal.fileBytes} = 64 MiB, {@code store.journal.firstFileBytes} = 8
 *     MiB, {@code store.journal.bytesMax} = 256 MiB, {@code store.journal.recycledFiles} = 4,
 *     {@code store.journal.diskReserveBytes} = 64 MiB
 */
record StoreSettings(
        Flush flush,
        int flushIntervalMs,
        long segmentBytes,
        long tailBytes,
        long lmdbBytes,
        int lmdbIntervalMs,
        long stateBytesMax,
        JournalSettings journal) {
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    StoreSettings {
        check("store.flush.intervalMs", flushIntervalMs, 10, 60_000);
        check("store.segment.bytes", segmentBytes, MIB, 16 * GIB);
        check("store.tail.bytes", tailBytes, 4 * MIB, 4 * GIB);
        check("store.lmdb.bytes", lmdbBytes, 64 * KIB, 256 * MIB);
        check("store.lmdb.intervalMs", lmdbIntervalMs, 10, 600_000);
        check("store.state.bytesMax", stateBytesMax, 16 * MIB, 16 * KIB * GIB);
    }

    StoreSettings withFsync() {
        return new StoreSettings(
                Flush.SYNC,
                flushIntervalMs,
                segmentBytes,
                tailBytes,
                lmdbBytes,
                lmdbIntervalMs,
                stateBytesMax,
                journal);
    }

    private static void check(String key, long value, long min, long max) {
        Check.input(value >= min && value <= max, "%s is %s, not %s to %s", key, value, min, max);
    }

    /**
     * @param values by key; what is absent has its default
     */
    static StoreSettings of(Map<String, ? extends Object> values) {
        JournalSettings journal = JournalSettings.DEFAULT;
        Object flush = values.get("store.flush");
        return new StoreSettings(
                Flush.of(flush == null ? "sync" : flush.toString()),
                (int) number(values, "store.flush.intervalMs", 500),
                number(values, "store.segment.bytes", 512 * MIB),
                number(values, "store.tail.bytes", 64 * MIB),
                number(values, "store.lmdb.bytes", 8 * MIB),
                (int) number(values, "store.lmdb.intervalMs", 1000),
                number(values, "store.state.bytesMax", 64 * GIB),
                new JournalSettings(
                        number(values, "store.journal.fileBytes", journal.fileBytes()),
                        number(values, "store.journal.firstFileBytes", journal.firstFileBytes()),
                        number(values, "store.journal.bytesMax", journal.totalBytesMax()),
                        (int)
                                number(
                                        values,
                                        "store.journal.recycledFiles",
                                        journal.recycledFilesMax()),
                        number(
                                values,
                                "store.journal.diskReserveBytes",
                                journal.diskReserveBytes())));
    }

    private static long number(Map<String, ? extends Object> values, String key, long absent) {
        @Nullable Object value = values.get(key);
        if (value == null) {
            return absent;
        }
        try {
            return Long.parseLong(value.toString().trim());
        } catch (NumberFormatException notANumber) {
            Check.input(false, "%s is '%s', not a number", key, value);
            return absent;
        }
    }
}
