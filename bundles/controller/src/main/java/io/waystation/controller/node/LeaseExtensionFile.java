package io.waystation.controller.node;

import io.waystation.controller.Configuration;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.WaystationException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Stores the limit of a voter's {@link io.waystation.controller.lease.LeaseExtension}: the
 * nanoseconds as a big-endian long, followed by their complement as a check. The file is absent
 * until the lease is first extended. Methods block on disk I/O.
 */
record LeaseExtensionFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseExtensionFile.class);
    private static final int BYTES = 2 * Long.BYTES;

    /**
     * Returns the stored value. If the file is damaged, returns the maximum, which is always safe.
     */
    long read() {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
            if (bytes.remaining() != BYTES || bytes.getLong(0) != ~bytes.getLong(Long.BYTES)) {
                throw new IOException("the file is damaged");
            }
            return bytes.getLong(0);
        } catch (NoSuchFileException neverExtended) {
            return 0;
        } catch (IOException e) {
            LOG.warn("Failed to read {}; assuming the longest lease: {}", path, e.toString());
            return LeaseTimes.extensionNs(Configuration.FAILURE_DETECTION_MS_MAX);
        }
    }

    void write(long extensionNs) {
        try {
            DurableFiles.replace(
                    path,
                    ByteBuffer.allocate(BYTES).putLong(extensionNs).putLong(~extensionNs).array());
        } catch (IOException e) {
            throw new WaystationException(
                    WaystationException.Category.ERROR, "Cannot write " + path + ": " + e, e);
        }
    }
}
