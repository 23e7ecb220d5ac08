package io.waystation.store.lmdb;

import io.waystation.store.lmdb.journal.Unchained;
import io.waystation.store.lmdb.powercut.DiskOperation;

import java.nio.file.Path;
import java.util.function.Predicate;

/**
 * A safeguard that is omitted from a recorded run or from the store that is opened afterwards, to
 * prove that the test detects its absence.
 */
enum OmittedSafeguard {
    NONE,
    /**
     * Omits the journal's fsync, so frames are reported as durable when they have only been
     * written.
     */
    FORCE_OF_JOURNAL,
    /**
     * Omits the fsync of the journal's directory, so the journal continues in a file whose name is
     * not durable.
     */
    FORCE_OF_JOURNAL_FOLDER,
    /** Omits LMDB's fsync, so the state can refer to data that the segments may lose. */
    FORCE_OF_LMDB,
    /**
     * Omits the synchronous write of LMDB's meta page, so a commit is not durable when it returns.
     */
    WRITE_THROUGH_OF_LMDB_META,
    FORCE_OF_SEGMENT_FOLDER,
    FORCE_OF_GROUP_FOLDER,
    CHAIN;

    Predicate<DiskOperation> dropped() {
        return switch (this) {
            case NONE, CHAIN -> operation -> false;
            case FORCE_OF_JOURNAL -> OmittedSafeguard::isJournalFsync;
            case FORCE_OF_JOURNAL_FOLDER -> operation -> isDirectoryFsync(operation, "journal");
            case FORCE_OF_LMDB ->
                    operation ->
                            operation instanceof DiskOperation.Force
                                    && operation.path().endsWith("data.mdb");
            case WRITE_THROUGH_OF_LMDB_META ->
                    operation -> operation instanceof DiskOperation.ForceWrite;
            case FORCE_OF_SEGMENT_FOLDER -> operation -> isDirectoryFsync(operation, "segments");
            case FORCE_OF_GROUP_FOLDER -> operation -> isDirectoryFsync(operation, "cut");
        };
    }

    LmdbGroupStore.JournalOpener journalOpener() {
        return this == CHAIN ? Unchained::open : LmdbGroupStore.JOURNAL_ON_DISK;
    }

    /** Returns whether the resulting disk image can make LMDB crash the process. */
    boolean canCrashProcess() {
        return this == FORCE_OF_LMDB;
    }

    private static boolean isJournalFsync(DiskOperation operation) {
        return operation instanceof DiskOperation.Force
                && name(operation.path()).startsWith("journal-");
    }

    private static boolean isDirectoryFsync(DiskOperation operation, String name) {
        return operation instanceof DiskOperation.ForceDirectory
                && name(operation.path()).equals(name);
    }

    private static String name(Path path) {
        return path.getFileName().toString();
    }
}
