package io.waystation.store.lmdb.journal;

import io.waystation.spi.Check;

/**
 * The size settings of a journal.
 *
 * @param fileBytes the standard file size, a multiple of 4 KiB. It does not apply to the first
 *     file, or to a file created for an oversized frame
 * @param firstFileBytes the size of a new journal's first file, a multiple of 4 KiB. It is small so
 *     that a node starts quickly
 * @param totalBytesMax the maximum total size of the files that hold frames. Appends are rejected
 *     if another file would exceed it, which happens when the flush to LMDB falls behind
 * @param recycledFilesMax the maximum number of unused files that are kept for reuse
 * @param diskReserveBytes the free space that must remain after a file is created, so that the
 *     journal can still be flushed to LMDB on an almost full disk
 */
public record JournalSettings(
        long fileBytes,
        long firstFileBytes,
        long totalBytesMax,
        int recycledFilesMax,
        long diskReserveBytes) {

    public static final JournalSettings DEFAULT =
            new JournalSettings(64L << 20, 8L << 20, 256L << 20, 4, 64L << 20);

    private static final long FILE_BYTES_MIN = 4L * FileHeader.LENGTH;
    private static final long FILE_BYTES_MAX = 1L << 30;

    public JournalSettings {
        checkFile("fileBytes", fileBytes);
        checkFile("firstFileBytes", firstFileBytes);
        Check.input(
                totalBytesMax >= 2 * fileBytes,
                "totalBytesMax %s is less than two files of %s bytes",
                totalBytesMax,
                fileBytes);
        Check.input(
                recycledFilesMax >= 1 && recycledFilesMax <= 1024,
                "recycledFilesMax %s is not between 1 and 1024",
                recycledFilesMax);
        Check.input(diskReserveBytes >= 0, "diskReserveBytes %s is negative", diskReserveBytes);
    }

    private static void checkFile(String name, long bytes) {
        Check.input(
                bytes >= FILE_BYTES_MIN
                        && bytes <= FILE_BYTES_MAX
                        && bytes % FileHeader.LENGTH == 0,
                "%s %s is not a multiple of %s between %s and %s",
                name,
                bytes,
                FileHeader.LENGTH,
                FILE_BYTES_MIN,
                FILE_BYTES_MAX);
    }
}
