package io.waystation.store.lmdb;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.index.LogGaps;
import io.waystation.store.lmdb.index.StoreProgress;
import io.waystation.store.lmdb.journal.Journal;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.tail.Tail;

import org.jspecify.annotations.Nullable;

/**
 * The components from which a store reads its log. The tail caches the newest frames, the journal
 * has all frames that are not yet in LMDB, and the segments have the rest.
 */
record LogSources(
        Tail tail,
        Segments segments,
        Journal journal,
        StoreProgress progress,
        LogGaps gaps,
        StoreHealth health) {

    /** Reads a frame from the journal, and records any damage that it finds. */
    @Nullable LogFrame readJournal(long index) {
        try {
            return journal.read(index);
        } catch (StoreDamagedException damaged) {
            throw health.record(damaged);
        }
    }
}
