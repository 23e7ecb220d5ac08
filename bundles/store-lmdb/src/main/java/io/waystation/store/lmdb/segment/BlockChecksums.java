package io.waystation.store.lmdb.segment;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.Environment;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * One verification pass over the 1 MiB blocks of a sealed segment, using ordinary file I/O. It
 * compares the block checksums with the segment's {@code checksums} file, or only computes them if
 * that file is absent. Not thread-safe.
 *
 * <p>Earlier releases ignore the {@code checksums} file. Its layout is big-endian:
 *
 * <pre>
 *  int64    magic number
 *  int64    length of the segment's data file
 *  int32[]  CRC-32C of each block
 *  int32    CRC-32C of all preceding bytes
 *  </pre>
 */
final class BlockChecksums implements StoreScrub {
    static final String FILE = "checksums";

    private static final Logger LOG = LoggerFactory.getLogger(BlockChecksums.class);
    private static final long MAGIC = 0x57_53_42_4C_4F_43_4B_31L; // ASCII "WSBLOCK1"
    private static final int BLOCK_BYTES = 1 << 20;

    /** A block is read in parts that fit into the CPU cache, because each is copied twice. */
    private static final int READ_BYTES = 64 << 10;

    private static final int HEADER_LENGTH = 2 * Long.BYTES;

    private final Segment segment;
    private final Path file;
    private final long length;
    private final @Nullable ByteBuffer stored;
    private final ByteBuffer computed;
    private final byte[] part = new byte[READ_BYTES];
    private long offset;

    BlockChecksums(Segment segment) {
        this.segment = segment;
        file = segment.directory().resolve(FILE);
        stored = load(file);
        length = stored == null ? segment.bytesOnDisk() : stored.getLong(Long.BYTES);
        computed = ByteBuffer.allocate(fileLength(length)).putLong(MAGIC).putLong(length);
    }

    private static int fileLength(long dataLength) {
        return Math.toIntExact(
                HEADER_LENGTH + (Math.ceilDiv(dataLength, BLOCK_BYTES) + 1) * Integer.BYTES);
    }

    private static @Nullable ByteBuffer load(Path file) {
        try {
            ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file));
            int end = in.limit() - Integer.BYTES;
            if (end >= HEADER_LENGTH
                    && in.getLong(0) == MAGIC
                    && in.getInt(end) == crc(in.array(), end)) {
                return in;
            }
            LOG.warn("{} is invalid and is computed again; check the disk", file);
        } catch (NoSuchFileException sealedByEarlierRelease) {
            return null;
        } catch (IOException e) {
            LOG.warn("{} cannot be read and is computed again: {}", file, e.toString());
        }
        return null;
    }

    @Override
    public long step() {
        if (offset == length) {
            return DONE;
        }
        int bytes = (int) Math.min(BLOCK_BYTES, length - offset);
        int crc = crcOfBlock(bytes);
        if (stored != null && stored.getInt(computed.position()) != crc) {
            throw segment.damaged("the block at offset " + offset + " has the wrong checksum");
        }
        computed.putInt(crc);
        offset += bytes;
        return bytes;
    }

    private int crcOfBlock(int bytes) {
        CRC32C crc = new CRC32C();
        try (RandomAccessFile data = open()) {
            data.seek(offset);
            for (int remaining = bytes; remaining > 0; remaining -= READ_BYTES) {
                int count = Math.min(READ_BYTES, remaining);
                data.readFully(part, 0, count);
                crc.update(part, 0, count);
            }
        } catch (IOException e) {
            throw segment.damaged("the block at offset " + offset + " cannot be read (" + e + ")");
        }
        return (int) crc.getValue();
    }

    /**
     * Opens the data file. A failure, such as too many open files, is retriable because it does not
     * prove damage.
     */
    private RandomAccessFile open() {
        Path data = segment.directory().resolve(Environment.DATA_FILE);
        try {
            return new RandomAccessFile(data.toFile(), "r");
        } catch (IOException e) {
            throw new WaystationException(Category.RETRY, "Cannot open " + data + ": " + e, e);
        }
    }

    /**
     * Writes the block checksums that this pass computed to the segment's {@code checksums} file,
     * unless the file already existed.
     */
    void save() throws IOException {
        if (stored == null) {
            int end = computed.position();
            DurableFiles.replace(file, computed.putInt(end, crc(computed.array(), end)).array());
        }
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
