package io.waystation.simulation.cluster;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.log.MessageLog;
import io.waystation.store.lmdb.StoreCache;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * A store provider that simulates a disk failure after a given number of steps. A step is a log
 * metadata write or a log suffix truncation. The resulting on-disk state is the same as if the
 * process had been killed at that step.
 */
final class FailingDisk implements GroupStoreProvider {
    private static final int NEVER = Integer.MAX_VALUE;

    private final GroupStoreProvider delegate;
    private final AtomicInteger stepsLeft = new AtomicInteger(NEVER);

    private final AtomicReference<@Nullable UnaryOperator<LogFrame>> corruption =
            new AtomicReference<>();

    private volatile @Nullable GroupStore opened;

    FailingDisk(GroupStoreProvider delegate) {
        this.delegate = delegate;
    }

    /**
     * Silently corrupts the next appended record by applying {@code change} to it. The append still
     * reports success.
     */
    void corruptNextRecord(UnaryOperator<LogFrame> change) {
        corruption.set(change);
    }

    private LogFrame stored(LogFrame frame) {
        UnaryOperator<LogFrame> change =
                frame.kind() == FrameKind.RECORD ? corruption.getAndSet(null) : null;
        return change == null ? frame : change.apply(frame);
    }

    /**
     * Lets the given number of disk steps (log metadata writes and log truncations) succeed, and
     * fails all later ones.
     */
    void failAfter(int steps) {
        stepsLeft.set(steps);
    }

    @Override
    public GroupStore open(GroupName group, Path directory) {
        GroupStore store = delegate.open(group, directory);
        opened = store;
        return intercepted(GroupStore.class, store);
    }

    /** Returns the size of the record cache of the store that was opened last. */
    long cachedBytes() {
        GroupStore store = opened;
        return store == null ? 0 : StoreCache.bytesInUse(store);
    }

    @Override
    public SnapshotLog readSnapshot(Path directory) {
        return delegate.readSnapshot(directory);
    }

    @Override
    public Optional<SnapshotAssembly> assemble(
            Path directory,
            SnapshotAssembly.Reusable local,
            long provenPosition,
            SnapshotLog source,
            SnapshotAssembly.Numbering numbering) {
        return delegate.assemble(directory, local, provenPosition, source, numbering);
    }

    @Override
    public GroupStore openWithFsync(GroupName group, Path directory) {
        return open(group, directory);
    }

    private <T> T intercepted(Class<T> type, Object target) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> call(target, method, arguments)));
    }

    private @Nullable Object call(
            Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (method.getName().equals("isSafeToReopen") && stepsLeft.get() == 0) {
            // Report the store as unsafe to reopen, so that the replica stays stopped until the
            // test restarts it.
            return false;
        }
        boolean isStep =
                method.getName().equals("put") || method.getName().equals("truncateSuffix");
        if (isStep
                && stepsLeft.getAndUpdate(left -> left == NEVER || left == 0 ? left : left - 1)
                        == 0) {
            throw new WaystationException(Category.FATAL, "The disk has failed at " + method);
        }
        if (method.getName().equals("append")
                && arguments != null
                && arguments[0] instanceof List<?> frames) {
            arguments[0] = frames.stream().map(frame -> stored((LogFrame) frame)).toList();
        }
        try {
            Object result = method.invoke(target, arguments);
            return result instanceof MessageLog log
                    ? intercepted(MessageLog.class, log)
                    : result instanceof LogMeta meta ? intercepted(LogMeta.class, meta) : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
