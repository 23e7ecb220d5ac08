package io.waystation.broker.memory;

import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An in-memory log. Appends are durable immediately, unless the test delays them with {@link
 * #hold}.
 */
public final class MemoryLog implements MessageLog {
    private final List<LogFrame> frames = new ArrayList<>();
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final Map<String, byte[]> meta = new HashMap<>();
    private boolean isHeld;
    private long skippedBytes;
    private @Nullable WaystationException failure;

    /** Sets whether appends become durable only on {@link #flush}. */
    public synchronized void hold(boolean held) {
        isHeld = held;
    }

    synchronized void skip(long bytes) {
        skippedBytes += bytes;
    }

    /** Makes the next append throw an exception with the given category and message. */
    public synchronized void failNext(Category category, String message) {
        failure = new WaystationException(category, message);
    }

    /** Makes all appended frames durable and runs the waiting callbacks. */
    public void flush() {
        List<Runnable> durable;
        synchronized (this) {
            durable = new ArrayList<>(waiting);
            waiting.clear();
        }
        durable.forEach(Runnable::run);
    }

    @Override
    public synchronized LogBounds bounds() {
        LogFrame last = frames.isEmpty() ? null : frames.getLast();
        long end = skippedBytes;
        for (LogFrame frame : frames) {
            end += frame.kind() == FrameKind.RECORD ? frame.payload().remaining() : 0;
        }
        return new LogBounds(1, frames.size(), last == null ? Term.NONE : last.term(), 0, end);
    }

    @Override
    public synchronized void append(List<LogFrame> appended) {
        if (failure != null) {
            WaystationException thrown = failure;
            failure = null;
            throw thrown;
        }
        for (LogFrame frame : appended) {
            Check.that(frame.index() == frames.size() + 1, "index %s", frame.index());
            ByteBuffer copy = ByteBuffer.allocate(frame.payload().remaining());
            copy.put(frame.payload().duplicate()).flip();
            frames.add(new LogFrame(frame.index(), frame.term(), frame.kind(), copy));
        }
    }

    @Override
    public void force(Runnable durable) {
        synchronized (this) {
            if (isHeld) {
                waiting.add(durable);
                return;
            }
        }
        durable.run();
    }

    @Override
    public synchronized void truncateSuffix(long lastIndexKept) {
        frames.subList((int) lastIndexKept, frames.size()).clear();
        waiting.clear();
    }

    @Override
    public void truncatePrefix(long firstIndexKept) {
        // Never trim the log, because test logs are small.
    }

    @Override
    public void reset(long nextIndex, long nextPosition) {
        throw new UnsupportedOperationException();
    }

    @Override
    public synchronized @Nullable LogFrame read(long index) {
        return index < 1 || index > frames.size() ? null : frames.get((int) index - 1);
    }

    @Override
    public synchronized long indexOf(long position) {
        for (LogFrame frame : frames) {
            if (frame.kind() == FrameKind.RECORD
                    && BatchRecord.of(frame.payload()).endPosition() > position) {
                return frame.index();
            }
        }
        return -1;
    }

    @Override
    public LogMeta meta() {
        return new LogMeta() {
            @Override
            public byte @Nullable [] get(String name) {
                return meta.get(name);
            }

            @Override
            public void put(String name, byte[] value) {
                meta.put(name, value);
            }
        };
    }

    @Override
    public long appliedIndex() {
        return 0;
    }
}
