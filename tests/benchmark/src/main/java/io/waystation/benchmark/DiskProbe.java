package io.waystation.benchmark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures the number of bytes written to a storage device. */
final class DiskProbe {
    private static final int SECTORS_WRITTEN = 6;
    private static final int SECTOR_BYTES = 512;

    private DiskProbe() {}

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
