package io.waystation.broker.replica;

import io.waystation.broker.group.lineage.StoreLineage;
import io.waystation.broker.replica.CopyMessage.LogRequest;
import io.waystation.broker.replica.CopyMessage.LogResponse;
import io.waystation.broker.replica.CopyMessage.StoreFile;
import io.waystation.internal.log.Lineage;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * Builds the log of a downloaded snapshot from this replica's intact segments, and fetches only the
 * rest. A {@link SnapshotAssembly} blocks on the other node, so it runs on a worker of its own. All
 * methods are called on the download's executor.
 */
final class LogReuse implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogReuse.class);

    private final LocalStore local;
    private final IncomingStore target;
    private final long session;
    private final Consumer<CopyMessage> peer;
    private final SerialExecutor worker;

    private volatile @Nullable SnapshotAssembly assembly;
    private volatile @Nullable Call call;
    private volatile boolean isContained;
    private volatile boolean isClosed;
    private long calls;

    private record Call(LogRequest request, CompletableFuture<ByteBuffer> result) {}

    @FunctionalInterface
    private interface Work {
        void run() throws IOException;
    }

    /**
     * Creates an instance, which takes ownership of the worker.
     *
     * @param peer sends a message to the other node, from any thread
     */
    LogReuse(
            LocalStore local,
            IncomingStore target,
            long session,
            Consumer<CopyMessage> peer,
            SerialExecutor worker) {
        this.local = local;
        this.target = target;
        this.session = session;
        this.peer = peer;
        this.worker = worker;
    }

    /** Starts comparing the local log with the snapshot's. */
    Future<?> compare() {
        return submit(() -> assemble(new PeerLog(this::call)));
    }

    private void assemble(SnapshotLog source) {
        long end = source.extent().statePosition();
        GroupStore store = local.open();
        Path ownLog = local.directory();
        long proven = 0;
        if (store != null) {
            ownLog = target.ownLog();
            store.linkLog(ownLog);
            proven = provenPosition(store, source);
        }
        // An interrupted download is deleted, so the empty target stands for the earlier attempt.
        var reusable =
                new SnapshotAssembly.Reusable(ownLog, proven > 0 ? proven : end, target.data());
        assembly =
                local.stores()
                        .assemble(
                                target.data(),
                                reusable,
                                proven,
                                source,
                                SnapshotAssembly.Numbering.SOURCE)
                        .orElse(null);
    }

    private long provenPosition(GroupStore store, SnapshotLog source) {
        try {
            Lineage.Comparison comparison =
                    StoreLineage.appended(store).compare(StoreLineage.applied(source));
            isContained = comparison.isContained();
            return comparison.commonPosition();
        } catch (StoreDamagedException e) {
            LOG.info(
                    "Group {}: its lineage is unreadable, so records are compared: {}",
                    local.group(),
                    e.getMessage());
            return 0;
        }
    }

    /** Returns whether the comparison has proven that the snapshot continues the local log. */
    boolean isContained() {
        return isContained;
    }

    /** Returns whether a file of the snapshot is built here, so that it must not be copied. */
    boolean builds(StoreFile file) {
        SnapshotAssembly log = assembly;
        return log != null && log.builds(file.path());
    }

    /** Starts building the log. The other files must have been copied. */
    Future<?> assemble() {
        SnapshotAssembly log = assembly;
        return log == null ? CompletableFuture.completedFuture(true) : submit(() -> assemble(log));
    }

    private void assemble(SnapshotAssembly log) throws IOException {
        do {
            requireOpen();
            target.requireRoom(log.unwrittenBytes());
        } while (!log.step());
        LOG.info(
                "Group {}: {} bytes of the log were reused and {} fetched",
                local.group(),
                log.reusedBytes(),
                log.transferredBytes());
    }

    private Future<?> submit(Work work) {
        FutureTask<Boolean> task =
                new FutureTask<>(() -> {
                    work.run();
                    return true;
                });
        worker.execute(task);
        return task;
    }

    private ByteBuffer call(ByteBuffer query) {
        Call next = new Call(new LogRequest(session, ++calls, query), new CompletableFuture<>());
        call = next;
        requireOpen();
        peer.accept(next.request);
        return next.result.join();
    }

    private void requireOpen() {
        if (isClosed) {
            throw new CancellationException();
        }
    }

    void receive(LogResponse response) {
        Call last = call;
        if (last != null && last.request.number() == response.number()) {
            last.result.complete(response.result());
        }
    }

    /**
     * Repeats the last request. If that was answered, this keeps the snapshot from expiring while
     * local segments are verified.
     */
    void repeatRequest() {
        Call last = call;
        if (last != null) {
            peer.accept(last.request);
        }
    }

    /** Cancels the work, and waits until it no longer uses any file. */
    @Override
    public void close() {
        isClosed = true;
        Call last = call;
        if (last != null) {
            last.result.cancel(false);
        }
        worker.close();
        SnapshotAssembly log = assembly;
        assembly = null;
        if (log != null) {
            log.close();
        }
    }
}
