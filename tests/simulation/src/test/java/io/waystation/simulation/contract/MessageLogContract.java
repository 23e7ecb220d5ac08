package io.waystation.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** Contract tests for {@link io.waystation.spi.log.MessageLog}. */
abstract class MessageLogContract extends StoreFixture {

    @Test
    void startsEmpty() {
        assertEquals(new LogBounds(1, 0, Term.NONE, 0, 0), log().bounds());
        assertNull(log().read(0));
        assertNull(log().read(1));
        assertEquals(-1, log().indexOf(0));
    }

    @Test
    void readsAppendedFrames() {
        BatchRecord record = record(new TestMessage("a", 0));
        append(frame(record));
        append(frame(TERM_2, FrameKind.CONFIGURATION, ByteBuffer.wrap(new byte[] {7})));
        LogFrame first = read(1);
        assertEquals(FrameKind.RECORD, first.kind());
        assertEquals(TERM_1, first.term());
        assertEquals(record.bytes(), first.payload());
        LogFrame second = read(2);
        assertEquals(FrameKind.CONFIGURATION, second.kind());
        assertEquals(TERM_2, second.term());
        assertEquals(ByteBuffer.wrap(new byte[] {7}), second.payload());
        assertEquals(new LogBounds(1, 2, TERM_2, 0, record.length()), log().bounds());
    }

    @Test
    void copiesThePayload() {
        ByteBuffer payload = ByteBuffer.wrap(new byte[] {1, 2, 3});
        append(frame(TERM_1, FrameKind.CONFIGURATION, payload));
        payload.put(0, (byte) 9);
        assertEquals(ByteBuffer.wrap(new byte[] {1, 2, 3}), read(1).payload());
        assertEquals(3, payload.remaining());
    }

    @Test
    void callsBackInTheOrderOfTheAppends() {
        List<Integer> called = new CopyOnWriteArrayList<>();
        CountDownLatch all = new CountDownLatch(10);
        for (int i = 0; i < 10; i++) {
            int number = i;
            log().append(
                            List.of(frame(record(new TestMessage("m" + i, 0)))),
                            () -> {
                                called.add(number);
                                all.countDown();
                            });
        }
        await(all);
        assertEquals(List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 9), called);
    }

    @Test
    void emptyAppendCallsBackWhenEarlierFramesAreDurable() {
        append(frame(record(new TestMessage("a", 0))));
        LogBounds before = log().bounds();
        CountDownLatch durable = new CountDownLatch(1);
        log().append(List.of(), durable::countDown);
        await(durable);
        assertEquals(before, log().bounds());
    }

    @Test
    void appendsManyFramesAtOnce() {
        BatchRecord record = record(new TestMessage("a", 0));
        LogFrame first = frame(record);
        LogFrame second = new LogFrame(2, TERM_1, FrameKind.NO_OP, ByteBuffer.allocate(0));
        CountDownLatch durable = new CountDownLatch(1);
        log().append(List.of(first, second), durable::countDown);
        await(durable);
        assertEquals(2, log().bounds().lastIndex());
        assertEquals(record.length(), log().bounds().endPosition());
        assertEquals(0, read(2).payload().remaining());
    }

    @Test
    void refusesFramesThatDoNotContinueTheLog() {
        append(frame(TERM_2, FrameKind.NO_OP, ByteBuffer.allocate(0)));
        LogBounds before = log().bounds();
        BatchRecord record = record(new TestMessage("a", 0));
        ByteBuffer empty = ByteBuffer.allocate(0);
        assertAppendRefused(new LogFrame(3, TERM_2, FrameKind.NO_OP, empty));
        assertAppendRefused(new LogFrame(1, TERM_2, FrameKind.NO_OP, empty));
        assertAppendRefused(new LogFrame(2, TERM_1, FrameKind.NO_OP, empty));
        append(frame(TERM_2, FrameKind.RECORD, record.bytes()));
        assertAppendRefused(new LogFrame(3, TERM_2, FrameKind.RECORD, record.bytes()));
        assertEquals(before.lastIndex() + 1, log().bounds().lastIndex());
    }

    private void assertAppendRefused(LogFrame frame) {
        assertRefused(
                Category.ERROR,
                () ->
                        log().append(
                                        List.of(frame),
                                        () -> {
                                            throw new AssertionError("called back");
                                        }));
    }

    @Test
    void findsTheFrameThatCoversAPosition() {
        BatchRecord first = record(new TestMessage("a", 0));
        long firstEnd = first.endPosition();
        append(frame(first));
        append(frame(TERM_1, FrameKind.NO_OP, ByteBuffer.allocate(0)));
        BatchRecord second = record(new TestMessage("b", 0));
        long secondEnd = second.endPosition();
        append(frame(second));
        assertEquals(1, log().indexOf(0));
        assertEquals(1, log().indexOf(firstEnd - 1));
        assertEquals(3, log().indexOf(firstEnd));
        assertEquals(3, log().indexOf(secondEnd - 1));
        assertEquals(-1, log().indexOf(secondEnd));
    }

    @Test
    void truncatesSuffixDurably() {
        BatchRecord kept = record(new TestMessage("kept", 0));
        append(frame(kept));
        LogBounds before = log().bounds();
        append(frame(record(new TestMessage("cut", 0))));
        append(frame(TERM_2, FrameKind.NO_OP, ByteBuffer.allocate(0)));
        log().truncateSuffix(1);
        assertEquals(before, log().bounds());
        assertNull(log().read(2));
        reopen();
        assertEquals(before, log().bounds());
        BatchRecord other = record(new TestMessage("other", 0));
        append(frame(TERM_2, FrameKind.RECORD, other.bytes()));
        assertEquals(other.bytes(), read(2).payload());
    }

    @Test
    void refusesToTruncateAppliedFrames() {
        store("a");
        store("b");
        assertRefused(Category.FATAL, () -> log().truncateSuffix(1));
        log().truncateSuffix(2);
        assertNotNull(log().read(2));
    }

    @Test
    void keepsFramesAfterTruncatedPrefix() {
        for (int i = 0; i < 5; i++) {
            store("m" + i);
        }
        log().truncatePrefix(4);
        assertNotNull(log().read(4));
        assertNotNull(log().read(5));
        assertEquals(5, log().bounds().lastIndex());
    }

    @Test
    void keepsFramesAfterReopen() {
        append(frame(record(new TestMessage("a", 0))));
        append(frame(TERM_2, FrameKind.NO_OP, ByteBuffer.allocate(0)));
        LogBounds before = log().bounds();
        ByteBuffer payload = read(1).payload();
        reopen();
        assertEquals(before, log().bounds());
        assertEquals(payload, read(1).payload());
        assertEquals(TERM_2, read(2).term());
    }

    @Test
    void resetsToGivenIndexAndPosition() {
        store("a");
        log().reset(100, 5000);
        assertEquals(100, log().bounds().firstIndex());
        assertEquals(99, log().bounds().lastIndex());
        assertEquals(5000, log().bounds().endPosition());
        assertNull(log().read(1));
        reopen();
        assertEquals(99, log().bounds().lastIndex());
        BatchRecord record = record(new TestMessage("b", 0));
        append(frame(record));
        assertEquals(100, log().bounds().lastIndex());
        assertEquals(100, log().indexOf(5000));
    }

    @Test
    void persistsStrategyMetadata() {
        assertNull(log().meta().get("vote"));
        log().meta().put("vote", new byte[] {1, 2});
        log().meta().put("vote", new byte[] {3});
        reopen();
        assertArrayEquals(new byte[] {3}, log().meta().get("vote"));
        assertNull(log().meta().get("other"));
    }

    private LogFrame read(long index) {
        return Objects.requireNonNull(log().read(index), "frame " + index);
    }
}
