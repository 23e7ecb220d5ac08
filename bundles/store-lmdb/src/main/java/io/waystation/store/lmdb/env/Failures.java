package io.waystation.store.lmdb.env;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What an error of LMDB means. */
public final class Failures {
    private static final int EIO = 5;
    private static final int ENOSPC = 28;
    private static final int MDB_MAP_FULL = -30792;
    private static final int MDB_PANIC = -30795;
    private static final int MDB_PAGE_NOTFOUND = -30797;
    private static final int MDB_CORRUPTED = -30796;
    private static final int MDB_VERSION_MISMATCH = -30794;
    private static final int MDB_INVALID = -30793;
    private static final int MDB_CURSOR_FULL = -30787;

    /** With less than this left an input/output error is taken for a full disk. */
    private static final long SPACE_BYTES_MIN = 64L << 20;

    private Failures() {}

    /**
     * Whether a write failed for want of space: LMDB tells of a short write as an input/output
     * error.
     */
    public static boolean isDiskFull(RuntimeException failure, Path folder) {
        int code = code(failure);
        return code == ENOSPC
                || code == MDB_MAP_FULL
                || ((code == EIO || isRetry(failure)) && isAlmostFull(folder));
    }

    /** Whether LMDB has met content that it did not write. */
    public static boolean isDamage(RuntimeException failure) {
        return switch (code(failure)) {
            case MDB_PAGE_NOTFOUND,
                    MDB_CORRUPTED,
                    MDB_VERSION_MISMATCH,
                    MDB_INVALID,
                    MDB_CURSOR_FULL ->
                    true;
            default -> false;
        };
    }

    /** Whether the same write may succeed later. */
    public static boolean canBeTriedAgain(RuntimeException failure) {
        return failure instanceof LmdbException || isRetry(failure);
    }

    private static boolean isRetry(RuntimeException failure) {
        return failure instanceof WaystationException ours && ours.category() == Category.RETRY;
    }

    /** Whether the environment refuses every write from now on. */
    public static boolean mustReopen(RuntimeException failure) {
        return code(failure) == MDB_PANIC;
    }

    private static int code(RuntimeException failure) {
        return failure instanceof LmdbNativeException known ? known.getResultCode() : 0;
    }

    private static boolean isAlmostFull(Path folder) {
        try {
            return Files.getFileStore(folder).getUsableSpace() < SPACE_BYTES_MIN;
        } catch (IOException unknown) {
            return false;
        }
    }
}
