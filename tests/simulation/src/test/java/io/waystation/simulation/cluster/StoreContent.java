package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What a closed store holds after its trim position.
 *
 * @param frames the term, kind and checksum of each applied frame, by index
 * @param messages what the queue, key and time indexes return for each message, by position
 */
record StoreContent(NavigableMap<Long, String> frames, Map<Long, String> messages) {
    /** Opens and verifies a store, and reads all of it. */
    static StoreContent of(Path directory) {
        StoreContent content = new StoreContent(new TreeMap<>(), new TreeMap<>());
        try (GroupStore store =
                new LmdbGroupStoreProvider(Map.of()).open(LinkedSite.GROUP, directory)) {
            StoreScrub scrub = store.scrub();
            while (scrub.step() != StoreScrub.DONE) {
                assertTrue(store.damage().isEmpty());
            }
            for (long i = store.log().bounds().firstIndex(); i <= store.appliedIndex(); i++) {
                content.add(store, store.log().read(i));
            }
        }
        assertFalse(content.messages.isEmpty());
        return content;
    }

    private void add(GroupStore store, LogFrame frame) {
        BatchRecord record =
                frame.kind() == FrameKind.RECORD ? BatchRecord.of(frame.payload()) : null;
        if (frames.isEmpty()
                && (record == null || record.position() < store.status().trimmedPosition())) {
            return;
        }
        frames.put(
                frame.index(),
                frame.term() + " " + frame.kind() + " " + (record == null ? 0 : record.crc()));
        BatchRecord.Entries entries = record == null ? null : record.entries();
        while (entries != null && entries.next()) {
            if (entries.kind() == EntryKind.MESSAGE) {
                messages.put(entries.position(), lookUp(store, record, entries));
            }
        }
    }

    private static String lookUp(GroupStore store, BatchRecord record, BatchRecord.Entries entry) {
        long offset = MessageEntry.offset(entry);
        QueueIndex queue = store.queue(MessageEntry.queue(entry));
        List<Object> found = new ArrayList<>(List.of(record.crc(), queue.minOffset()));
        queue.read(
                offset,
                new QueueIndex.Limits(1, 1, 1),
                tags -> true,
                (at, message) -> found.add(at + ":" + message.hashCode()));
        found.add(queue.holeFrom(offset));
        found.add(queue.offsetAt(record.storeTimeMs()));
        for (int i = 0; i < MessageEntry.keyCount(entry); i++) {
            store.finder().byKey(MessageEntry.keyHash(entry, i), 0, Long.MAX_VALUE, found::add);
        }
        return found.toString();
    }

    /** Asserts equal frames, apart from those that only one of the replicas has applied yet. */
    void assertSameFrames(StoreContent other) {
        long last = Math.min(frames.lastKey(), other.frames.lastKey());
        assertEquals(frames.headMap(last, true), other.frames.headMap(last, true));
    }
}
