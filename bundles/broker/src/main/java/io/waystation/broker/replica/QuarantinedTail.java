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
 * A tail that was cut off a log, in a file of its own. Big-endian: magic (int64), term of the
 * mastership for which it was cut (int64), count of frames (int64), CRC-32C of these 24 bytes
 * (int32); then each frame: index (int64), term (int64), kind (int8), length of the payload
 * (int32), CRC-32C of these 21 bytes and the payload (int32), payload.
 *
 * @param cutBy term of the mastership for which it was cut
 * @param firstIndex of its frames
 * @param lastIndex of its frames
 * @param lastTerm of its last frame: of the mastership that wrote it
 * @param messages in its records, those that wait for their time or their transaction among them
 * @param firstTimeMs store time of its first record
 * @param lastTimeMs store time of its last record
 * @param bytes of the file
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
    /** Of its file's name. */
    static final String SUFFIX = ".tail";

    static final int HEADER_LENGTH = 3 * Long.BYTES + Integer.BYTES;

    private static final long MAGIC = 0x57_53_54_41_49_4C_30_31L; // WSTAIL01
    private static final int CHECKED_HEADER_LENGTH = 3 * Long.BYTES;
    private static final int CHECKED_FRAME_LENGTH = 2 * Long.BYTES + 1 + Integer.BYTES;
    private static final int FRAME_HEADER_LENGTH = CHECKED_FRAME_LENGTH + Integer.BYTES;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
    private static final Set<Integer> MESSAGES =
            Set.of(EntryKind.MESSAGE, EntryKind.TIMER, EntryKind.HALF, EntryKind.JMS_PAYLOAD);

    record Header(Term term, long frames) {}

    /** What a frame takes in the file. */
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
        write(file, head.putInt(crc(head, CHECKED_HEADER_LENGTH, NOTHING)).flip());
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
     * Reads all of a file for what it holds.
     *
     * @throws IOException also when it is damaged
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
     * Hands over its frames in order.
     *
     * @param frames answers whether it wants another one
     * @throws IOException also when it is damaged; the frames before that were handed over
     */
    public void forEach(Predicate<LogFrame> frames) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            read(file, channel, frames);
        }
    }

    /** Returns the last frame with a record in a file; null if the file is damaged. */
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
                || head.getInt(CHECKED_HEADER_LENGTH)
                        != crc(head, CHECKED_HEADER_LENGTH, NOTHING)) {
            throw new IOException(path + " is not a quarantined tail");
        }
        Header header =
                new Header(new Term(head.getLong(Long.BYTES)), head.getLong(2 * Long.BYTES));
        boolean isWanted = true;
        for (long i = 0; i < header.frames && isWanted; i++) {
            isWanted = frames.test(readFrame(path, file));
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

    /** How many messages are in frames. */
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

    /** Counts what is handed over. */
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
