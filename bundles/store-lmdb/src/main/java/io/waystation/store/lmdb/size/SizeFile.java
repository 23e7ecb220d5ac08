package io.waystation.store.lmdb.size;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.env.CheckedValue;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The cache of a store's queue sizes. A file that is missing, damaged or of another version is
 * ignored, and a failed write only means that more is counted after the next start.
 *
 * <pre>
 * int32  CRC-32C of the format's name and the rest of the file
 * int64  the applied log position
 * per queue: int64 queue, int32 buckets (n), n + 1 times int64 offset and int64 cumulative bytes
 * </pre>
 */
final class SizeFile {
    private static final Logger log = LoggerFactory.getLogger(SizeFile.class);
    private static final ByteBuffer FORMAT = StandardCharsets.US_ASCII.encode("sizes 1");

    private final Path path;

    SizeFile(Path storeDirectory) {
        path = storeDirectory.resolve("sizes");
    }

    /** Passes on each cached queue, and returns the log position of the cache, or 0. */
    long read(BiConsumer<Long, SizeHistogram> queues) {
        try {
            ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(path));
            if (!CheckedValue.isIntact(FORMAT, in)) {
                throw new IOException("wrong checksum or version");
            }
            long position = in.position(CheckedValue.HEADER_LENGTH).getLong();
            while (in.hasRemaining()) {
                queues.accept(in.getLong(), SizeHistogram.read(in));
            }
            return position;
        } catch (NoSuchFileException absent) {
            return 0;
        } catch (IOException failed) {
            log.info(
                    "Failed to read {}; the queues are counted again: {}", path, failed.toString());
            return 0;
        }
    }

    void write(long position, Map<Long, QueueSize> queues) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(0);
            out.writeLong(position);
            for (Map.Entry<Long, QueueSize> queue : queues.entrySet()) {
                out.writeLong(queue.getKey());
                queue.getValue().writeTo(out);
            }
            byte[] content = bytes.toByteArray();
            CheckedValue.seal(FORMAT, ByteBuffer.wrap(content));
            DurableFiles.replace(path, content);
        } catch (IOException failed) {
            log.info("Failed to write the cache {}: {}", path, failed.toString());
        }
    }

    void delete() {
        try {
            DurableFiles.delete(path);
        } catch (IOException failed) {
            throw new WaystationException(
                    WaystationException.Category.FATAL, "Cannot delete " + path, failed);
        }
    }
}
