package io.waystation.store.lmdb.env;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Classifies LMDB errors. */
public final class LmdbErrors {
    private static final int EIO = 5;
    private static final int ENOSPC = 28;
    private static final int MDB_MAP_FULL = -30792;
    private static final int MDB_PANIC = -30795;
    private static final int MDB_PAGE_NOTFOUND = -30797;
    private static final int MDB_CORRUPTED = -30796;
    private static final int MDB_VERSION_MISMATCH = -30794;
    private static final int MDB_INVALID = -30793;
    private static final int MDB_CURSOR_FULL = -30787;

    /** The free space below which an I/O error is attributed to a full disk. */
    private static final long SPACE_BYTES_MIN = 64L << 20;

    private LmdbErrors() {}

    /**
     * Returns whether a write failed for lack of space. LMDB reports a short write as a generic I/O
     * error.
     */
    public static boolean isDiskFull(RuntimeException failure, Path directory) {
        int code = code(failure);
        return code == ENOSPC
                || code == MDB_MAP_FULL
                || ((code == EIO || isRetry(failure)) && isAlmostFull(directory));
    }

    /** Returns whether LMDB has detected corrupt data. */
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

    /** Returns whether a retry of the failed write may succeed. */
    public static boolean isRetriable(RuntimeException failure) {
        return failure instanceof LmdbException || isRetry(failure);
    }

    private static boolean isRetry(RuntimeException failure) {
        return failure instanceof WaystationException ours && ours.category() == Category.RETRY;
    }

    /** Returns whether the environment rejects all transactions until it is reopened. */
    public static boolean mustReopen(RuntimeException failure) {
        return code(failure) == MDB_PANIC;
    }

    private static int code(RuntimeException failure) {
        Throwable origin = isRetry(failure) ? failure.getCause() : failure;
        return origin instanceof LmdbNativeException known ? known.resultCode() : 0;
    }

    private static boolean isAlmostFull(Path directory) {
        try {
            return Files.getFileStore(directory).getUsableSpace() < SPACE_BYTES_MIN;
        } catch (IOException unknown) {
            return false;
        }
    }
}
