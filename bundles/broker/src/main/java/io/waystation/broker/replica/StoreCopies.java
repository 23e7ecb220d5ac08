package io.waystation.broker.replica;

import io.waystation.broker.replica.CopyFetch.State;
import io.waystation.broker.replica.CopyMessage.Chunk;
import io.waystation.broker.replica.CopyMessage.FileList;
import io.waystation.broker.replica.CopyMessage.LogResponse;
import io.waystation.broker.replica.CopyMessage.Refusal;
import io.waystation.broker.timer.OnDemandTimer;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Transfers store snapshots between nodes, on a dedicated channel and executor. It serves snapshots
 * of this replica's store, and downloads another replica's store to replace this one when the group
 * is next opened. Thread-safe. The store must stay open until this object is closed.
 */
public final class StoreCopies implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCopies.class);
    private static final String OUTGOING = "outgoing";

    /**
     * The capacity of the task queue. It must hold the in-flight chunk requests of a node that
     * downloads from this one, plus the in-flight chunks of this node's own download.
     */
    private static final int TASKS_MAX = 64;

    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RETRY_DELAY_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * Every so many attempts, a download copies all files, in case that the reuse is what fails.
     */
    private static final int ATTEMPTS_PER_FULL_COPY = 4;

    private final LocalStore local;
    private final GroupName group;
    private final NodeEnvironment environment;
    private final SerialExecutor executor;
    private final IncomingStore incoming;
    private final NodeChannel channel;
    private final CopyServer server;
    private final OnDemandTimer timer;
    private @Nullable CopyFetch fetch;
    private @Nullable LogReuse reuse;
    private @Nullable Runnable onComplete;
    private long retryAtNs;
    private final AtomicInteger failures = new AtomicInteger();
    private volatile IncomingStore.OldStore oldStore = IncomingStore.OldStore.UNCHECKED;

    /** Why a replica needs a copy. */
    public enum Reason {
        /** It cannot continue from the master's log. */
        LAGGING,
        /** Some of its files are damaged. */
        DAMAGED,
        /** It has wrong records with valid checksums, so none of its files is reused. */
        DIVERGED
    }

    /** Opens the channel and starts serving snapshots. */
    public StoreCopies(
            LocalStore local,
            NodeTransport transport,
            NodeEnvironment environment,
            ReplicaAlarms alarms) {
        this.local = local;
        this.group = local.group();
        this.environment = environment;
        this.incoming = new IncomingStore(local.directory()).reportingTo(alarms);
        executor = environment.backgroundExecutor("group-" + group + "-copies", TASKS_MAX);
        retryAtNs = environment.clock().monotonicNs();
        server =
                new CopyServer(
                        local::snapshot,
                        local.stores()::readSnapshot,
                        local.directory().resolve(OUTGOING),
                        this::send,
                        environment.clock());
        timer = new OnDemandTimer(executor, TICK_NS, this::tick);
        channel = transport.open("store/" + group, new Listener());
    }

    /**
     * Replaces the store with a downloaded copy if that copy was {@linkplain #accept accepted}, and
     * deletes the files of any other download. Must be called before the store is opened.
     *
     * @throws WaystationException ({@code FATAL}) if the installation fails
     */
    public static void installPending(GroupStoreProvider stores, GroupName group, Path directory) {
        new IncomingStore(directory)
                .install(group, old -> isRedundant(stores, group, old, directory));
    }

    /**
     * Returns whether every record of the old store is in the new store or in a quarantined log
     * tail, or has been deleted by retention.
     */
    private static boolean isRedundant(
            GroupStoreProvider stores, GroupName group, Path oldDirectory, Path directory) {
        try (GroupStore old = stores.open(group, oldDirectory);
                GroupStore copy = stores.open(group, directory)) {
            long lastIndex =
                    QuarantineDirectory.lastIndexOutside(
                            directory.resolve(QuarantineDirectory.NAME), old.log());
            return PrefixProof.holds(old, lastIndex, copy);
        } catch (WaystationException e) {
            LOG.warn(
                    "Group {}: cannot compare the replaced store with the new one: {}",
                    group,
                    e.getMessage());
            return false;
        }
    }

    /**
     * Downloads a copy of another node's store, unless a download is in progress or has failed in
     * the last few seconds.
     *
     * @param completion called on this object's executor when the copy is complete and durable; the
     *     caller must then call {@link #accept} or {@link #discard}
     */
    public void fetch(NodeId from, Reason reason, Runnable completion) {
        executor.execute(() -> {
            if (fetch == null && environment.clock().monotonicNs() - retryAtNs >= 0) {
                LOG.info("Rebuilding the replica of group {} from node {}", group, from);
                onComplete =
                        () -> {
                            oldStore = classifyOldStore(reason);
                            completion.run();
                        };
                timer.start();
                start(from, reason);
            }
        });
    }

    private void start(NodeId from, Reason reason) {
        long session = environment.random().nextLong();
        boolean reuses =
                reason != Reason.DIVERGED && (failures() + 1) % ATTEMPTS_PER_FULL_COPY != 0;

        reuse =
                reuses
                        ? new LogReuse(
                                local,
                                incoming,
                                session,
                                message -> send(from, message.encode()),
                                environment.backgroundExecutor(
                                        "group-" + group + "-reuse", TASKS_MAX))
                        : null;
        fetch = new CopyFetch(from, session, incoming, this::send, environment.clock(), reuse);
    }

    /**
     * A retained store keeps the segments that it shares with the copy when retention deletes them
     * there. A damaged store that would fill the disk in this way is deleted if that loses nothing.
     */
    private IncomingStore.OldStore classifyOldStore(Reason reason) {
        if (reason != Reason.DAMAGED) {
            return IncomingStore.OldStore.UNCHECKED;
        }
        return reuse != null && reuse.isContained() && !local.fitsTwice()
                ? IncomingStore.OldStore.CONTAINED
                : IncomingStore.OldStore.DAMAGED;
    }

    /** Returns how many downloads have failed or were discarded. */
    public int failures() {
        return failures.get();
    }

    /**
     * Marks the downloaded copy to replace the store at the next {@link #installPending}.
     *
     * @throws WaystationException ({@code ERROR}) if the marker cannot be written
     */
    public void accept() {
        incoming.accept(oldStore);
    }

    /** Deletes a downloaded copy that is no longer needed. */
    public void discard(String reason) {
        executor.execute(() -> abortFetch("it is not used: " + reason));
    }

    /** Closes the channel and waits for the disk operation in progress. */
    @Override
    public void close() {
        channel.close();
        executor.close();
        server.close();
        endReuse();
    }

    private void endReuse() {
        if (reuse != null) {
            reuse.close();
            reuse = null;
        }
    }

    private boolean send(NodeId to, ByteBuffer message) {
        return channel.send(to, message);
    }

    /** Retries requests and checks timeouts. Returns whether a transfer is in progress. */
    private boolean tick() {
        server.tick();
        if (fetch != null) {
            fetch.tick();
            checkFetch(fetch);
        }
        return fetch != null || server.isServing();
    }

    private void receive(NodeId from, ByteBuffer bytes) {
        CopyMessage message;
        try {
            message = CopyMessage.decode(bytes);
        } catch (WaystationException e) {
            LOG.warn("Group {}: node {} sent {}", group, from, e.getMessage());
            return;
        }
        if (!(message instanceof FileList
                || message instanceof Chunk
                || message instanceof LogResponse
                || message instanceof Refusal)) {
            timer.start();
            server.receive(from, message);
        } else if (fetch != null) {
            fetch.receive(from, message);
            checkFetch(fetch);
        }
    }

    private void checkFetch(CopyFetch current) {
        Runnable waiting = onComplete;
        if (current.state() == State.FAILED) {
            abortFetch(current.failure());
        } else if (current.state() == State.COMPLETE && waiting != null) {
            onComplete = null;
            LOG.info("Group {}: the snapshot from node {} is complete", group, current.from());
            waiting.run();
        }
    }

    private void abortFetch(String reason) {
        if (fetch != null) {
            LOG.warn(
                    "Group {}: failed to download a snapshot from node {}: {}",
                    group,
                    fetch.from(),
                    reason);
            endReuse();
            failures.incrementAndGet();
            fetch = null;
            retryAtNs = environment.clock().monotonicNs() + RETRY_DELAY_NS;
            incoming.discard();
        }
    }

    private final class Listener implements ChannelListener {
        @Override
        public void received(NodeId from, ByteBuffer message) {
            ByteBuffer copy =
                    ByteBuffer.allocate(message.remaining()).put(message.duplicate()).flip();
            // If the task queue is full, the message is dropped and the downloading node retries.
            executor.execute(() -> receive(from, copy));
        }

        @Override
        public void disconnected(NodeId peer) {
            executor.execute(() -> {
                if (fetch != null) {
                    fetch.disconnected(peer);
                    checkFetch(fetch);
                }
            });
        }
    }
}
