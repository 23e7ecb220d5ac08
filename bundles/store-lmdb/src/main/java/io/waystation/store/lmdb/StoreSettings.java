package io.waystation.store.lmdb;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.journal.JournalSettings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The {@code store.*} settings of a node, as declared in {@link SettingsCatalog}. */
record StoreSettings(
        FlushMode flush,
        int flushIntervalMs,
        long segmentBytes,
        long tailBytes,
        long lmdbBytes,
        int lmdbIntervalMs,
        long stateBytesMax,
        JournalSettings journal) {
    /** With this many segments, half of the disk's reserve of 5 % suffices to rewrite one. */
    private static final int SEGMENTS_PER_DISK_MIN = 32;

    private static final long REDUCED_SEGMENT_BYTES_MIN = 16 << 20;

    /** Returns the size of new segments in a directory, which is reduced on a small disk. */
    long segmentBytesIn(Path directory) {
        Path existing = directory.toAbsolutePath();
        while (Files.notExists(existing)) {
            existing = Directories.parent(existing);
        }
        long share = existing.toFile().getTotalSpace() / SEGMENTS_PER_DISK_MIN;
        return share == 0
                ? segmentBytes
                : Math.min(segmentBytes, Math.max(share, REDUCED_SEGMENT_BYTES_MIN));
    }

    /**
     * Returns the free space that a rewrite and a flush need beside a full journal and its reserve.
     */
    long headroomBytes(long actualSegmentBytes) {
        return 2 * actualSegmentBytes
                + lmdbBytes
                + journal.totalBytesMax()
                + journal.diskReserveBytes();
    }

    StoreSettings withFsync() {
        return new StoreSettings(
                FlushMode.SYNC,
                flushIntervalMs,
                segmentBytes,
                tailBytes,
                lmdbBytes,
                lmdbIntervalMs,
                stateBytesMax,
                journal);
    }

    /**
     * Parses the settings.
     *
     * @param values the values by key; an absent key has its default value
     */
    static StoreSettings of(Map<String, ? extends Object> values) {
        return new StoreSettings(
                FlushMode.of((String) value(values, "store.flush")),
                (int) number(values, "store.flush.intervalMs"),
                number(values, "store.segment.bytes"),
                number(values, "store.tail.bytes"),
                number(values, "store.lmdb.bytes"),
                (int) number(values, "store.lmdb.intervalMs"),
                number(values, "store.state.bytesMax"),
                new JournalSettings(
                        number(values, "store.journal.fileBytes"),
                        number(values, "store.journal.firstFileBytes"),
                        number(values, "store.journal.bytesMax"),
                        (int) number(values, "store.journal.recycledFiles"),
                        number(values, "store.journal.diskReserveBytes")));
    }

    private static long number(Map<String, ? extends Object> values, String key) {
        return (Long) value(values, key);
    }

    private static Object value(Map<String, ? extends Object> values, String key) {
        return SettingsCatalog.get(key).valueIn(values);
    }
}
