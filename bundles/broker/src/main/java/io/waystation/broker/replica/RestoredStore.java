package io.waystation.broker.replica;

import io.waystation.broker.group.retention.TrimHolds;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.state.LogReplay;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.replication.AdoptedLog;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.store.RestoreLog;
import io.waystation.internal.store.StagedRestore;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogFrame;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Completes a store that was restored from a backup by replaying its {@link RestoreLog}. */
public final class RestoredStore {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredStore.class);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int ATTEMPTS_MAX = 1_200;

    private RestoredStore() {}

    /**
     * Replays the restore log if the store has one, and otherwise does nothing. Call before the
     * store is opened. Resumes after a crash.
     *
     * @return whether the store was being restored
     * @throws StoreDamagedException if the restore log is damaged
     */
    public static boolean complete(GroupStoreProvider stores, GroupName group, Path directory) {
        if (Files.notExists(RestoreLog.in(directory))) {
            return false;
        }
        LOG.info("Group {}: completing the restore from a backup", group);
        verify(directory);
        try (GroupStore store = stores.openWithFsync(group, directory)) {
            LogReplay replay = new LogReplay(store);
            LogFrame[] last = new LogFrame[1];
            RestoreLog.read(
                    directory,
                    frame -> {
                        add(replay, frame);
                        last[0] = frame;
                    });
            Path unlink = directory.resolve(StagedRestore.UNLINK);
            if (Files.exists(unlink)) {
                replay.unlinkAfter(last[0]).ifPresent(frame -> add(replay, frame));
            }
            CompletableFuture<Boolean> durable = new CompletableFuture<>();
            store.log().force(() -> durable.complete(true));
            durable.join();
            AdoptedLog.mark(store.log(), Term.NONE);
            DurableFiles.delete(unlink);
            DurableFiles.delete(RestoreLog.in(directory));
            LOG.info(
                    "Group {} is restored and continues at position {}",
                    group,
                    store.appliedPosition());
            return true;
        } catch (IOException e) {
            throw cannotReplay(directory, e);
        }
    }

    /**
     * Verifies the whole restore log before it is replayed, so that no frame of a damaged file is
     * applied.
     */
    private static void verify(Path directory) {
        try {
            RestoreLog.read(directory, _ -> {});
        } catch (EOFException | RuntimeException e) {
            LOG.error("Cannot read {}: {}", RestoreLog.in(directory), e.toString());
            throw new StoreDamagedException(
                    Category.FATAL, RestoreLog.in(directory) + " is damaged");
        } catch (IOException e) {
            throw cannotReplay(directory, e);
        }
    }

    private static WaystationException cannotReplay(Path directory, IOException cause) {
        return new WaystationException(
                Category.FATAL,
                "Cannot replay %s (%s). Run 'waystation backup restore DIR --replace' again"
                        .formatted(RestoreLog.in(directory), cause),
                cause);
    }

    /**
     * Suspends retention, and changes of its options, until a restored cluster has received its
     * configuration. That configuration may keep messages longer than the node's defaults do.
     */
    public static void holdRetention(TrimHolds holds, GroupSettings settings, Path directory) {
        Path pending = directory.resolve("../..").normalize().resolve(BackupSettings.PENDING);
        if (Files.exists(pending)) {
            settings.keepOptionsWhile(() -> Files.exists(pending));
            holds.put(
                    "a restore whose settings are not imported yet",
                    (trimPosition, isDiskPressure) -> Files.exists(pending) ? 0 : trimPosition);
        }
    }

    /**
     * Appends a frame with retries, because the journal rejects frames while the store's background
     * writer catches up.
     */
    private static void add(LogReplay replay, LogFrame frame) {
        for (int attempt = 1; ; attempt++) {
            try {
                replay.add(frame);
                return;
            } catch (WaystationException e) {
                if (e.category() != Category.RETRY || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }
}
