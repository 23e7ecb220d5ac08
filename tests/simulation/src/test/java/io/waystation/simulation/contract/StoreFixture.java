package io.waystation.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.spi.log.MessageLog;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Base class of the store contract tests. It opens a store in a temporary directory and provides
 * common operations on it.
 */
abstract class StoreFixture {
    static final GroupName GROUP = new GroupName("group-a");
    static final Term TERM_1 = Term.of(0, 0, 1);
    static final Term TERM_2 = Term.of(0, 0, 2);
    static final long QUEUE = MessageEntry.queue(1, 0);
    static final StateChanges NO_CHANGES = new StateChanges();
    private static final int WAIT_S = 180;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @SuppressWarnings("NullAway.Init")
    GroupStore store;

    private final BatchBuilder builder = new BatchBuilder(1 << 16);
    private long nextOffset;
    private long timeMs = 1_000_000;

    abstract GroupStoreProvider provider();

    private final GroupStoreProvider storeProvider = provider();

    @BeforeEach
    void open() {
        store = storeProvider.open(GROUP, directory.resolve("store"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    void reopen() {
        store.close();
        open();
    }

    GroupStore openAt(Path other) {
        return storeProvider.open(GROUP, other);
    }

    MessageLog log() {
        return store.log();
    }

    void setTime(long newTimeMs) {
        timeMs = newTimeMs;
    }

    /** A test message for the queue that all contract tests share. */
    static final class TestMessage {
        final String body;
        final int tagsHash;
        final long[] keys;

        TestMessage(String body, int tagsHash, long... keys) {
            this.body = body;
            this.tagsHash = tagsHash;
            this.keys = keys;
        }
    }

    /** Builds a record with the given messages, positioned at the end of the log. */
    BatchRecord record(TestMessage... messages) {
        builder.begin(log().bounds().endPosition(), timeMs);
        for (TestMessage message : messages) {
            byte[] body = message.body.getBytes(StandardCharsets.UTF_8);
            long[] keys = message.keys;
            ByteBuffer out =
                    builder.beginEntry(
                            EntryKind.MESSAGE,
                            MessageEntry.VERSION,
                            MessageEntry.prefixLength(keys.length) + body.length);
            MessageEntry.putPrefix(out, QUEUE, nextOffset++, message.tagsHash, keys, keys.length);
            out.put(body);
            builder.endEntry();
        }
        return builder.finish();
    }

    /** Builds a record with a single non-message entry, positioned at the end of the log. */
    BatchRecord recordOf(int kind, String body) {
        builder.begin(log().bounds().endPosition(), timeMs);
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        builder.beginEntry(kind, 1, bytes.length).put(bytes);
        builder.endEntry();
        return builder.finish();
    }

    LogFrame frame(BatchRecord record) {
        return frame(TERM_1, FrameKind.RECORD, record.bytes());
    }

    /** Builds a log frame whose index follows the last frame in the log. */
    LogFrame frame(Term term, FrameKind kind, ByteBuffer payload) {
        return new LogFrame(log().bounds().lastIndex() + 1, term, kind, payload);
    }

    /** Appends one frame and waits until it is durable. */
    LogFrame append(LogFrame frame) {
        CountDownLatch durable = new CountDownLatch(1);
        log().append(List.of(frame), durable::countDown);
        await(durable);
        return frame;
    }

    static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(WAIT_S, TimeUnit.SECONDS), "not called back");
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Appends and applies one record with the given messages, and returns the position of the first
     * message.
     */
    long store(TestMessage... messages) {
        BatchRecord record = record(messages);
        append(frame(record));
        apply(NO_CHANGES);
        return record.position() + BatchRecord.HEADER_LENGTH;
    }

    long store(String... bodies) {
        TestMessage[] messages = new TestMessage[bodies.length];
        for (int i = 0; i < bodies.length; i++) {
            messages[i] = new TestMessage(bodies[i], 0);
        }
        return store(messages);
    }

    /** Applies the next unapplied frame of the log together with the given state changes. */
    void apply(StateChanges changes) {
        long index = store.appliedIndex() + 1;
        LogFrame frame = Objects.requireNonNull(log().read(index), "frame " + index);
        store.apply(
                index,
                frame.kind() == FrameKind.RECORD ? BatchRecord.of(frame.payload()) : null,
                changes);
    }

    static void assertRefused(Category category, Executable action) {
        WaystationException refused = assertThrows(WaystationException.class, action);
        assertEquals(category, refused.category(), String.valueOf(refused.getMessage()));
    }

    static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
