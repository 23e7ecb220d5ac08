package io.waystation.benchmark;

import org.HdrHistogram.Histogram;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Measures the fsync latency of a storage device and the number of bytes written to it. */
final class DiskProbe {
    private static final int BLOCK = 4096;
    private static final int BLOCKS = 4096;
    private static final int WRITES = 2000;
    private static final int SECTORS_WRITTEN = 6;
    private static final int SECTOR_BYTES = 512;

    private DiskProbe() {}

    /**
     * Returns the median latency, in microseconds, of a 4 KiB overwrite and fdatasync in a 16 MiB
     * file.
     */
    static double fdatasyncP50Us(Path directory) {
        try {
            Path file = Files.createTempFile(Files.createDirectories(directory), "probe", ".dat");
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                ByteBuffer block = ByteBuffer.allocateDirect(BLOCK);
                for (int i = 0; i < BLOCKS; i++) {
                    channel.write(block.clear(), (long) i * BLOCK);
                }
                channel.force(true);
                Histogram times = new Histogram(3);
                for (int i = 0; i < WRITES; i++) {
                    long startNs = System.nanoTime();
                    channel.write(block.clear(), (long) i % BLOCKS * BLOCK);
                    channel.force(false);
                    times.recordValue(System.nanoTime() - startNs);
                }
                return times.getValueAtPercentile(50) / 1e3;
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the total bytes that all processes have written to the directory's device, or NaN if
     * the kernel has no statistics for the device.
     */
    static double bytesWritten(Path directory) {
        try {
            long device = (long) Files.getAttribute(directory, "unix:dev");
            long major = (device >> 8) & 0xfff;
            long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
            Path statistics = Path.of("/sys/dev/block", major + ":" + minor, "stat");
            if (!Files.exists(statistics)) {
                return Double.NaN;
            }
            String[] fields = Files.readString(statistics).strip().split("\\s+", -1);
            return Double.parseDouble(fields[SECTORS_WRITTEN]) * SECTOR_BYTES;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
