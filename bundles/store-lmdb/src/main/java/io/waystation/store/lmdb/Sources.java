package io.waystation.store.lmdb;

import io.waystation.spi.log.LogFrame;
import io.waystation.spi.store.StoreDamagedException;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.index.Holes;
import io.waystation.store.lmdb.index.Progress;
import io.waystation.store.lmdb.journal.Journal;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.tail.Tail;

import org.jspecify.annotations.Nullable;

/**
 * Where the bytes of the log are: the newest in the tail, all that LMDB does not hold in the
 * journal, the rest in segments.
 */
record Sources(
        Tail tail,
        Segments segments,
        Journal journal,
        Progress progress,
        Holes holes,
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
