package io.waystation.internal.store;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * Reads and writes the {@code restore-log} file of a restored store. The file holds the log frames
 * that the broker must append and apply before it first uses the store. Not thread-safe.
 *
 * <p>The file has this layout, and all numbers are big-endian:
 *
 * <pre>
 * int32  format version (1)
 * for each frame:
 *   int8   frame marker (1)
 *   int64  index
 *   int64  term
 *   int8   frame kind
 *   int32  payload length
 *   bytes  payload
 * int8   end marker (0)
 * int32  CRC-32C of all preceding bytes
 * </pre>
 *
 * <p>Earlier releases neither write nor read the checksum.
 */
public final class RestoreLog {
    private static final String NAME = "restore-log";
    private static final int VERSION = 1;

    private RestoreLog() {}

    /** Returns the path of the {@code restore-log} file in a store's directory. */
    public static Path in(Path store) {
        return store.resolve(NAME);
    }

    /**
     * Durably writes a store's {@code restore-log} file. {@code source} is called with a consumer,
     * to which it must pass the frames to write.
     */
    public static void write(Path store, Consumer<Consumer<LogFrame>> source) throws IOException {
        DurableFiles.replace(
                in(store),
                file -> {
                    CRC32C crc = new CRC32C();
                    DataOutputStream out =
                            new DataOutputStream(
                                    new CheckedOutputStream(
                                            new BufferedOutputStream(
                                                    Channels.newOutputStream(file)),
                                            crc));
                    out.writeInt(VERSION);
                    try {
                        source.accept(frame -> write(out, frame));
                    } catch (UncheckedIOException e) {
                        throw new IOException(e.getMessage(), e);
                    }
                    out.writeBoolean(false);
                    out.writeInt((int) crc.getValue());
                    out.flush();
                });
    }

    private static void write(DataOutputStream out, LogFrame frame) {
        byte[] payload = new byte[frame.payload().remaining()];
        frame.payload().duplicate().get(payload);
        try {
            out.writeBoolean(true);
            out.writeLong(frame.index());
            out.writeLong(frame.term().value());
            out.writeByte(frame.kind().tag());
            out.writeInt(payload.length);
            out.write(payload);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads a store's {@code restore-log} file and passes its frames to a visitor, in order. Fails
     * if the file is truncated or corrupt. The checksum is at the end of the file, so frames may
     * have been visited before the failure.
     */
    public static void read(Path store, Consumer<LogFrame> visitor) throws IOException {
        CRC32C crc = new CRC32C();
        try (DataInputStream in =
                new DataInputStream(
                        new CheckedInputStream(
                                new BufferedInputStream(Files.newInputStream(in(store))), crc))) {
            FormatVersion.check(in(store).toString(), in.readInt(), VERSION);
            while (in.readBoolean()) {
                long index = in.readLong();
                Term term = new Term(in.readLong());
                FrameKind kind = FrameKind.of(in.readByte());
                int length = in.readInt();
                Check.input(
                        length >= 0 && length <= BatchRecord.LENGTH_MAX,
                        "%s is damaged",
                        in(store));
                byte[] payload = new byte[length];
                in.readFully(payload);
                visitor.accept(new LogFrame(index, term, kind, ByteBuffer.wrap(payload)));
            }
            ByteBuffer expected =
                    ByteBuffer.allocate(Integer.BYTES).putInt(0, (int) crc.getValue());
            ByteBuffer rest = ByteBuffer.wrap(in.readNBytes(Integer.BYTES + 1));
            Check.input(
                    !rest.hasRemaining() || rest.equals(expected),
                    "%s has a wrong checksum",
                    in(store));
        }
    }
}
