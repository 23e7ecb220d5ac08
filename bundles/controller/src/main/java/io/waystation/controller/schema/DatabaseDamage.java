package io.waystation.controller.schema;

import io.waystation.spi.WaystationException;

import org.h2.api.ErrorCode;

import java.io.EOFException;
import java.io.IOException;
import java.sql.SQLException;

/** Distinguishes a damaged H2 file from the other reasons why a database does not open. */
public final class DatabaseDamage {
    private DatabaseDamage() {}

    /**
     * Returns whether a failure indicates a damaged file. Returns false for a database that is
     * locked or of a newer release, and for file system errors such as a full disk or a missing
     * permission, because a new file would not fix those.
     */
    public static boolean isCauseOf(SQLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof WaystationException
                    || cause instanceof OutOfMemoryError
                    || (cause instanceof IOException && !(cause instanceof EOFException))) {
                return false;
            }
        }
        return failure.getErrorCode() != ErrorCode.DATABASE_ALREADY_OPEN_1
                && failure.getErrorCode() != ErrorCode.DATABASE_IS_READ_ONLY;
    }
}
