package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests appending to, truncating and resetting a store's log. */
final class LmdbMessageLogTest extends StoreFixture {
    @Test
    void refusesAppendWithGap() {
        feed.message(QUEUE, "one");
        LogFrame frame = feed.frame();
        LogFrame gap = new LogFrame(frame.index() + 1, frame.term(), frame.kind(), frame.payload());

        WaystationException refused =
                assertThrows(
                        WaystationException.class,
                        () -> store.log().append(List.of(gap), () -> {}));

        assertEquals(Category.ERROR, refused.category());
        assertEquals(0, store.log().bounds().lastIndex());
        store.log().append(List.of(frame), () -> {});
        assertEquals(1, store.log().bounds().lastIndex());
    }

    @Test
    void refusesCorruptRecord() {
        feed.message(QUEUE, "one");
        LogFrame frame = feed.frame();
        frame.payload().put(60, (byte) (frame.payload().get(60) ^ 1));

        assertThrows(WaystationException.class, () -> store.log().append(List.of(frame), () -> {}));
        assertEquals(0, store.log().bounds().lastIndex());
    }

    @Test
    void readsFramesByIndexAndPosition() {
        feed.commitOther(FrameKind.NO_OP, "start");
        long first = feed.message(QUEUE, "one");
        feed.commit();
        feed.commitOther(FrameKind.CONFIGURATION, "members");
        long second = feed.message(QUEUE, "two");
        LogFrame last = feed.append();

        for (int round = 0; round < 2; round++) {
            LogFrame noOp = store.log().read(1);
            assertNotNull(noOp);
            assertEquals(FrameKind.NO_OP, noOp.kind());
            assertEquals("start", StoreFeeder.text(noOp.payload()));
            LogFrame configuration = store.log().read(3);
            assertNotNull(configuration);
            assertEquals("members", StoreFeeder.text(configuration.payload()));
            assertEquals(2, store.log().indexOf(first));
            assertEquals(4, store.log().indexOf(second));
            assertEquals(-1, store.log().indexOf(1 << 20));
            LogFrame record = store.log().read(4);
            assertNotNull(record);
            assertTrue(BatchRecord.of(record.payload()).isIntact());
            assertEquals(last, record);
            assertNull(store.log().read(5));
            reopen();
        }
    }

    @Test
    void keepsUnappliedFramesAfterReopening() {
        feed.message(QUEUE, "applied");
        feed.commit();
        feed.message(QUEUE, "appended");
        feed.append();

        reopen();
        StoreFeeder.applyRemaining(store);

        assertEquals(List.of("0=applied", "1=appended"), StoreReads.queue(store, QUEUE, 0));
    }

    @Test
    void truncatesUnappliedFrames() {
        feed.message(QUEUE, "kept");
        feed.commit();
        long end = store.log().bounds().endPosition();
        feed.message(QUEUE, "cut");
        feed.append();
        feed.message(QUEUE, "cut, too");
        feed.append();

        store.log().truncateSuffix(1);

        assertEquals(1, store.log().bounds().lastIndex());
        assertEquals(end, store.log().bounds().endPosition());
        assertNull(store.log().read(2));
        assertEquals(-1, store.log().indexOf(end));
        feed = new StoreFeeder(store);
        feed.term(Term.of(0, 0, 2)).message(QUEUE, "new");
        feed.commit();
        assertEquals(List.of("0=kept", "1=new"), StoreReads.queue(store, QUEUE, 0));
        reopen();
        StoreFeeder.applyRemaining(store);
        assertEquals(List.of("0=kept", "1=new"), StoreReads.queue(store, QUEUE, 0));
    }

    @Test
    void refusesToTruncateAppliedFrames() {
        feed.message(QUEUE, "one");
        feed.commit();

        assertThrows(WaystationException.class, () -> store.log().truncateSuffix(0));
        assertEquals(1, store.log().bounds().lastIndex());
    }

    @Test
    void restartsEmptyAfterReset() {
        feed.message(QUEUE, "old", 3);
        feed.put("a", "old").commit();

        store.log().reset(100, 5000);

        for (int round = 0; round < 2; round++) {
            assertEquals(99, store.appliedIndex());
            assertEquals(100, store.log().bounds().firstIndex());
            assertEquals(99, store.log().bounds().lastIndex());
            assertEquals(5000, store.log().bounds().endPosition());
            assertEquals(0, store.queue(QUEUE).nextOffset());
            assertEquals(List.of(), StoreReads.key(store, 3, 0, Long.MAX_VALUE));
            assertNull(StoreReads.state(store, "a"));
            reopen();
        }
        feed.message(QUEUE, "new");
        feed.commit();
        assertEquals(List.of("0=new"), StoreReads.queue(store, QUEUE, 0));
    }
}
