package io.waystation.transport.health;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Tests whether the disk completes an fsync. Called by one thread at a time; blocks. */
@FunctionalInterface
interface DiskProbe {
    /**
     * Performs a test fsync. Returns false if the disk reports an error, such as a lack of space.
     */
    boolean fsync();

    /**
     * Returns a probe that tests the disk that holds the given directory. It leaves no file behind.
     */
    static DiskProbe of(Path directory) {
        Path path = directory.resolve(".disk-probe");
        return () -> {
            try (FileChannel file = FileChannel.open(path, CREATE, WRITE, DELETE_ON_CLOSE)) {
                int written = file.write(ByteBuffer.allocate(1));
                file.force(false);
                return written == 1;
            } catch (IOException e) {
                // The stores report I/O errors themselves; the probe only has to detect a hang.
                return false;
            }
        };
    }
}
