package io.waystation.spi.store;

import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.cluster.FormatVersion;
import io.waystation.spi.file.DurableFiles;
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

/**
 * The file {@code restore-log} in a restored store: frames that the broker appends and applies
 * before it first uses the store. Not thread-safe.
 *
 * <p>Big-endian: version (int32, 1); for each frame 1 (int8), index and term (int64), kind (int8),
 * length (int32) and payload; finally 0 (int8).
 */
public final class RestoreLog {
    private static final String NAME = "restore-log";
    private static final int VERSION = 1;

    private RestoreLog() {}

    /** Returns the file's path in a store's directory. */
    public static Path in(Path store) {
        return store.resolve(NAME);
    }

    /** Durably writes the frames that the source passes to its argument. */
    public static void write(Path store, Consumer<Consumer<LogFrame>> source) throws IOException {
        DurableFiles.replace(
                in(store),
                file -> {
                    DataOutputStream out =
                            new DataOutputStream(
                                    new BufferedOutputStream(Channels.newOutputStream(file)));
                    out.writeInt(VERSION);
                    try {
                        source.accept(frame -> write(out, frame));
                    } catch (UncheckedIOException e) {
                        throw new IOException(e.getMessage(), e);
                    }
                    out.writeBoolean(false);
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

    /** Passes all frames to a visitor, in order. Fails at the end of a truncated file. */
    public static void read(Path store, Consumer<LogFrame> visitor) throws IOException {
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(in(store))))) {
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
        }
    }
}
