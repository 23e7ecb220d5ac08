package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Hole;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.spi.log.MessageEntry;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests gaps in offsets and positions, which an unclean election leaves behind. */
final class LogGapsTest extends StoreFixture {
    @Test
    void readsSkipOffsetGaps() {
        feed.message(QUEUE, "before");
        feed.commit();
        feed.skipOffsets(QUEUE, 5).message(QUEUE, "behind");
        feed.commit();

        for (int round = 0; round < 2; round++) {
            assertEquals(List.of("0=before", "6=behind"), StoreReads.queue(store, QUEUE, 0));
            assertEquals(List.of("6=behind"), StoreReads.queue(store, QUEUE, 3));
            assertEquals(7, store.queue(QUEUE).nextOffset());
            reopen();
            StoreFeeder.applyRemaining(store);
        }
    }

    @Test
    void logGapAdvancesPositionsAndOffsets() {
        long end = 1L << 40;
        feed.at(1000).message(QUEUE, "before");
        feed.commit();
        long start = store.log().bounds().endPosition();
        feed.at(2000).gap(end).commit();
        assertEquals(new QueueRead(end, 0), read(store.queue(QUEUE), 1, new Limits(9, 99, 9)));
        assertEquals(new Hole(1, end), store.queue(QUEUE).holeFrom(0));
        long position = feed.at(3000).message(QUEUE, "behind", 5);
        feed.message(OTHER, "first");
        feed.commit();

        for (int round = 0; round < 2; round++) {
            QueueIndex queue = store.queue(QUEUE);
            assertEquals(List.of("0=before", end + "=behind"), StoreReads.queue(store, QUEUE, 0));
            assertEquals(List.of(end + "=behind"), StoreReads.queue(store, QUEUE, 7));
            assertEquals(0, queue.minOffset());
            assertEquals(end + 1, queue.nextOffset());
            assertEquals(new Hole(1, end), queue.holeFrom(0));
            assertNull(queue.holeFrom(end));
            assertEquals(end - 1, queue.holesFrom(0));
            assertEquals(0, queue.before(end));
            assertEquals(end, queue.before(end + 1));
            assertEquals(end, queue.offsetAt(1500));
            assertEquals(end + 1, queue.offsetAt(5000));
            assertEquals(end, store.queue(OTHER).minOffset());
            assertEquals(new Hole(0, end), store.queue(OTHER).holeFrom(0));
            assertEquals(end, store.queue(MessageEntry.queue(2, 0)).nextOffset());
            assertEquals(end, store.queue(MessageEntry.queue(2, 0)).minOffset());
            assertEquals(end, store.finder().positionAt(1500));
            assertEquals("behind", StoreReads.at(store, position));
            assertEquals(List.of(position), StoreReads.key(store, 5, 0, Long.MAX_VALUE));
            assertEquals(-1, store.log().indexOf(start));
            assertEquals(2, store.log().indexOf(end));
            assertEquals(end - start, store.status().holeBytes());
            reopen();
            StoreFeeder.applyRemaining(store);
        }
    }

    @Test
    void truncationRemovesUnappliedGap() {
        feed.message(QUEUE, "before");
        feed.commit();
        long end = store.log().bounds().endPosition();
        feed.gap(1L << 40).append();
        store.log().truncateSuffix(1);
        assertEquals(end, store.log().bounds().endPosition());
        feed = new StoreFeeder(store);
        feed.message(QUEUE, "behind");
        feed.commit();
        assertEquals(List.of("0=before", "1=behind"), StoreReads.queue(store, QUEUE, 0));
    }
}
