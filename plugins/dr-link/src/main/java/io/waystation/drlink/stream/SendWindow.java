package io.waystation.drlink.stream;

import io.waystation.drlink.protocol.RecordStream;
import io.waystation.internal.site.LogPoint;
import io.waystation.spi.Check;
import io.waystation.spi.log.BatchRecord;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tracks the packets that the primary has sent and the mirror has not confirmed. Thread-safe. */
final class SendWindow {
    private static final int PACKETS_MAX = 4_096;

    /** Small packets let the mirror commit the first records while the next ones are in transit. */
    private static final int PACKET_BYTES_MAX = 1 << 20;

    private final Deque<LogPoint> unconfirmed = new ArrayDeque<>();
    private LogPoint confirmed;
    private long bytesLimit;

    SendWindow(RecordStream.Feedback start) {
        confirmed = start.committed();
        bytesLimit = start.bytesLimit();
    }

    /** Returns the end of the records that have been sent. */
    synchronized LogPoint end() {
        return unconfirmed.isEmpty() ? confirmed : unconfirmed.getLast();
    }

    /** Returns how many bytes the next packet may have, or 0 if the window is full. */
    synchronized int room() {
        return unconfirmed.size() == PACKETS_MAX
                ? 0
                : Math.clamp(bytesLimit - end().bytes(), 0, PACKET_BYTES_MAX);
    }

    /** Like {@link #room}, but waits for feedback if the window is full. */
    synchronized int awaitRoom(long timeoutMs) throws InterruptedException {
        long leftNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        long deadlineNs = System.nanoTime() + leftNs;
        while (room() == 0 && leftNs > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            leftNs = deadlineNs - System.nanoTime();
        }
        return room();
    }

    /** Registers a packet before it is sent. Only one thread may send. */
    void add(List<BatchRecord> records) {
        if (records.isEmpty()) {
            return;
        }
        LogPoint end = end();
        for (BatchRecord record : records) {
            end = end.after(record);
        }
        synchronized (this) {
            unconfirmed.add(end);
        }
    }

    /** Applies feedback, and fails unless its position and checksum are those of a sent packet. */
    synchronized void update(RecordStream.Feedback feedback) {
        LogPoint committed = feedback.committed();
        while (!unconfirmed.isEmpty()
                && unconfirmed.getFirst().position() <= committed.position()) {
            confirmed = unconfirmed.removeFirst();
        }
        Check.input(
                committed.equals(confirmed),
                "The mirror confirmed %s, which was not sent",
                committed);
        bytesLimit = feedback.bytesLimit();
        notifyAll();
    }
}
