package io.waystation.broker.replica;

import io.waystation.broker.group.state.LogReplay;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.recovery.QuorumRecovery;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Commits the whole log of the replica that {@code cluster recover} uses as the surviving copy.
 * Otherwise the unclean election after the recovery would quarantine the log's last records, which
 * may have been acknowledged to producers.
 */
public final class RecoveredStore {
    private RecoveredStore() {}

    /**
     * Commits the store's entire log if {@code cluster recover} has left its marker file, and
     * otherwise does nothing. Must be called before the store is opened. Idempotent.
     */
    public static void complete(GroupStoreProvider stores, GroupName group, Path directory) {
        Path marker = directory.resolve(QuorumRecovery.COMMIT_MARKER);
        if (Files.notExists(marker)) {
            return;
        }
        try {
            try (GroupStore store = stores.openWithFsync(group, directory)) {
                if (Files.readString(marker)
                        .equals(Long.toString(store.log().bounds().lastIndex()))) {
                    LogReplay _ = new LogReplay(store);
                }
            }
            DurableFiles.delete(marker);
        } catch (IOException e) {
            throw new WaystationException(Category.FATAL, "Cannot use " + marker + ": " + e, e);
        }
    }
}
