package io.waystation.broker.replica;

import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * A truncated log tail, stored in its own file.
 *
 * <p>The format is big-endian. The header has a magic number (int64), the term of the master that
 * caused the truncation (int64), the frame count (int64) and a CRC-32C of these 24 bytes (int32).
 * Each frame has its index (int64), term (int64), kind (int8), payload length (int32), a CRC-32C of
 * these 21 bytes and the payload (int32), and the payload.
 *
 * @param cutBy the term of the master that caused the truncation
 * @param firstIndex the index of the first frame
 * @param lastIndex the index of the last frame
 * @param lastTerm the term in which the last frame was written
 * @param messages the number of messages, including scheduled and half messages
 * @param firstTimeMs the store time of the first record
 * @param lastTimeMs the store time of the last record
 * @param bytes the size of the file
 */
public record QuarantinedTail(
        Path file,
        Term cutBy,
        long firstIndex,
        long lastIndex,
        Term lastTerm,
        long messages,
        long firstTimeMs,
        long lastTimeMs,
        long bytes) {
    /** The suffix of a file that holds a truncated log tail. */
    static final String SUFFIX = ".tail";

    static final int HEADER_LENGTH = 3 * Long.BYTES + Integer.BYTES;

    private static final long MAGIC = 0x57_53_54_41_49_4C_30_31L; // "WSTAIL01" in ASCII
    private static final int CHECKED_HEADER_LENGTH = 3 * Long.BYTES;
    private static final int CHECKED_FRAME_LENGTH = 2 * Long.BYTES + 1 + Integer.BYTES;
    private static final int FRAME_HEADER_LENGTH = CHECKED_FRAME_LENGTH + Integer.BYTES;

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final Set<Integer> MESSAGES =
            Set.of(EntryKind.MESSAGE, EntryKind.TIMER, EntryKind.HALF, EntryKind.JMS_PAYLOAD);

    record Header(Term term, long frames) {}

    /** Returns the encoded size of a frame in the file. */
    static long length(LogFrame frame) {
        return (long) FRAME_HEADER_LENGTH + frame.payload().remaining();
    }

    static void write(FileChannel file, Header header, Iterable<LogFrame> frames)
            throws IOException {
        ByteBuffer head =
                ByteBuffer.allocate(HEADER_LENGTH)
                        .putLong(MAGIC)
                        .putLong(header.term.value())
                        .putLong(header.frames);
        write(file, head.putInt(crc(head, CHECKED_HEADER_LENGTH, EMPTY)).flip());
        for (LogFrame frame : frames) {
            ByteBuffer payload = frame.payload().duplicate();
            ByteBuffer out =
                    ByteBuffer.allocate(FRAME_HEADER_LENGTH)
                            .putLong(frame.index())
                            .putLong(frame.term().value())
                            .put(frame.kind().tag())
                            .putInt(payload.remaining());
            write(file, out.putInt(crc(out, CHECKED_FRAME_LENGTH, payload)).flip());
            write(file, payload);
        }
    }

    /**
     * Reads an entire file and returns its summary.
     *
     * @throws IOException if the file cannot be read or is corrupt
     */
    static QuarantinedTail read(Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            Summary summary = new Summary();
            Header header = read(path, file, summary);
            return new QuarantinedTail(
                    path,
                    header.term,
                    summary.firstIndex,
                    summary.lastIndex,
                    summary.lastTerm,
                    summary.messages,
                    summary.firstTimeMs,
                    summary.lastTimeMs,
                    file.size());
        }
    }

    /**
     * Passes the frames of this truncated log tail to a visitor in order.
     *
     * @param frames the visitor, which returns false to stop
     * @throws IOException if the file cannot be read or is corrupt; the frames before the error
     *     have been visited
     */
    public void forEach(Predicate<LogFrame> frames) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            read(file, channel, frames);
        }
    }

    /**
     * Returns the last frame in a quarantine file that contains a record, or null if the file is
     * damaged.
     */
    static @Nullable LogFrame lastRecord(Path path) {
        AtomicReference<@Nullable LogFrame> last = new AtomicReference<>();
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            read(
                    path,
                    file,
                    frame -> {
                        if (frame.kind() == FrameKind.RECORD) {
                            last.set(frame);
                        }
                        return true;
                    });
            return last.get();
        } catch (IOException damaged) {
            return null;
        }
    }

    private static Header read(Path path, FileChannel file, Predicate<LogFrame> frames)
            throws IOException {
        ByteBuffer head = read(file, HEADER_LENGTH);
        if (head.getLong(0) != MAGIC
                || head.getInt(CHECKED_HEADER_LENGTH) != crc(head, CHECKED_HEADER_LENGTH, EMPTY)) {
            throw new IOException(path + " is not a quarantined tail");
        }
        Header header =
                new Header(new Term(head.getLong(Long.BYTES)), head.getLong(2 * Long.BYTES));
        boolean shouldContinue = true;
        for (long i = 0; i < header.frames && shouldContinue; i++) {
            shouldContinue = frames.test(readFrame(path, file));
        }
        return header;
    }

    static LogFrame readFrame(Path path, FileChannel file) throws IOException {
        ByteBuffer head = read(file, FRAME_HEADER_LENGTH);
        long index = head.getLong();
        long term = head.getLong();
        byte kind = head.get();
        int length = head.getInt();
        if (length < 0 || length > BatchRecord.LENGTH_MAX) {
            throw damaged(path, index);
        }
        ByteBuffer payload = read(file, length);
        if (head.getInt() != crc(head, CHECKED_FRAME_LENGTH, payload)) {
            throw damaged(path, index);
        }
        return new LogFrame(index, new Term(term), FrameKind.of(kind), payload);
    }

    private static IOException damaged(Path path, long index) {
        return new IOException(path + " is damaged at frame " + index);
    }

    private static int crc(ByteBuffer head, int length, ByteBuffer payload) {
        CRC32C crc = new CRC32C();
        crc.update(head.slice(0, length));
        crc.update(payload.duplicate());
        return (int) crc.getValue();
    }

    private static ByteBuffer read(FileChannel file, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (file.read(bytes) < 0) {
                throw new EOFException("a quarantined tail ends too early");
            }
        }
        return bytes.flip();
    }

    private static void write(FileChannel file, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }

    /** Returns the number of messages in the given frames. */
    public static long messages(Iterable<LogFrame> frames) {
        long messages = 0;
        for (LogFrame frame : frames) {
            if (frame.kind() == FrameKind.RECORD) {
                messages += messages(BatchRecord.of(frame.payload()));
            }
        }
        return messages;
    }

    private static long messages(BatchRecord record) {
        long messages = 0;
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            messages += MESSAGES.contains(entries.kind()) ? 1 : 0;
        }
        return messages;
    }

    /** Accumulates the summary of the frames that it visits. */
    private static final class Summary implements Predicate<LogFrame> {
        private long firstIndex;
        private long lastIndex;
        private Term lastTerm = Term.NONE;
        private long messages;
        private long firstTimeMs;
        private long lastTimeMs;

        @Override
        public boolean test(LogFrame frame) {
            firstIndex = firstIndex == 0 ? frame.index() : firstIndex;
            lastIndex = frame.index();
            lastTerm = frame.term();
            if (frame.kind() == FrameKind.RECORD) {
                BatchRecord record = BatchRecord.of(frame.payload());
                firstTimeMs = firstTimeMs == 0 ? record.storeTimeMs() : firstTimeMs;
                lastTimeMs = record.storeTimeMs();
                messages += messages(record);
            }
            return true;
        }
    }
}
