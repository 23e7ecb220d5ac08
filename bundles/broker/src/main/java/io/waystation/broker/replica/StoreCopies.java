package io.waystation.broker.replica;

import io.waystation.broker.replica.CopyFetch.State;
import io.waystation.broker.replica.CopyMessage.Offer;
import io.waystation.broker.replica.CopyMessage.Piece;
import io.waystation.broker.replica.CopyMessage.Refusal;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.GroupStoreProvider;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Copies of a replica's store between nodes, on a channel and a thread of their own: gives copies
 * of this one's, and fetches another's that takes its place at the next start. Thread-safe; the
 * store is open as long as this is.
 */
public final class StoreCopies implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCopies.class);
    private static final String OUTGOING = "outgoing";

    /** Requests of the one that copies from here, and pieces that come: a window's worth each. */
    private static final int TASKS_MAX = 64;

    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long TRY_AGAIN_NS = TimeUnit.SECONDS.toNanos(5);

    private final GroupName group;
    private final NodeEnvironment environment;
    private final SerialExecutor executor;
    private final IncomingStore incoming;
    private final NodeChannel channel;
    private final CopyServer server;
    private @Nullable CopyFetch fetch;
    private @Nullable Runnable whenWhole;
    private long tryFromNs;

    /**
     * @param folder of the store
     */
    public StoreCopies(
            GroupName group,
            Path folder,
            GroupStore store,
            NodeTransport transport,
            NodeEnvironment environment,
            ReplicaAlarms alarms) {
        this.group = group;
        this.environment = environment;
        this.incoming = new IncomingStore(folder).reportingTo(alarms);
        executor = environment.executor("group-" + group + "-copies", TASKS_MAX);
        tryFromNs = environment.clock().monotonicNs();
        server =
                new CopyServer(
                        store::snapshot, folder.resolve(OUTGOING), this::send, environment.clock());
        channel = transport.open("store/" + group, new Received());
        executor.schedule(TICK_NS, this::tick);
    }

    /**
     * Ends what was begun with a copy that was accepted, and removes what is left of any other.
     * Before the store is opened.
     *
     * @throws WaystationException ({@code FATAL}) when that fails
     */
    public static void settle(GroupStoreProvider stores, GroupName group, Path folder) {
        new IncomingStore(folder).settle(group, old -> isRedundant(stores, group, old, folder));
    }

    /** Whether each record of the old store is in the new one, in a quarantined tail or expired. */
    private static boolean isRedundant(
            GroupStoreProvider stores, GroupName group, Path oldFolder, Path folder) {
        try (GroupStore old = stores.open(group, oldFolder);
                GroupStore copy = stores.open(group, folder)) {
            long lastIndex =
                    QuarantineFolder.lastIndexOutside(
                            folder.resolve(QuarantineFolder.NAME), old.log());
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
     * Fetches a copy of another node's store, unless that is under way, or has failed a moment ago.
     *
     * @param whole called on a thread of this when all of it is here and durable; then either
     *     {@link #accept} or {@link #discard} is called
     */
    public void fetch(NodeId from, Runnable whole) {
        executor.execute(
                () -> {
                    if (fetch == null && environment.clock().monotonicNs() - tryFromNs >= 0) {
                        LOG.info("Rebuilding the replica of group {} from node {}", group, from);
                        whenWhole = whole;
                        fetch =
                                new CopyFetch(
                                        from,
                                        environment.random().nextLong(),
                                        incoming,
                                        this::send,
                                        environment.clock());
                    }
                });
    }

    /**
     * The copy takes the store's place at the next {@link #settle}.
     *
     * @throws WaystationException ({@code ERROR}) when that cannot be written down
     */
    public void accept(boolean isOldStoreDamaged) {
        incoming.accept(isOldStoreDamaged);
    }

    /** The copy is not wanted. */
    public void discard(String why) {
        executor.execute(() -> giveUp("it is not used: " + why));
    }

    /** Waits for what is under way with the disk. */
    @Override
    public void close() {
        channel.close();
        executor.close();
        server.close();
    }

    private boolean send(NodeId to, ByteBuffer message) {
        return channel.send(to, message);
    }

    private void tick() {
        executor.schedule(TICK_NS, this::tick);
        server.tick();
        if (fetch != null) {
            fetch.tick();
            look(fetch);
        }
    }

    private void receive(NodeId from, ByteBuffer bytes) {
        CopyMessage message;
        try {
            message = CopyMessage.decode(bytes);
        } catch (WaystationException e) {
            LOG.warn("Group {}: node {} sent {}", group, from, e.getMessage());
            return;
        }
        if (!(message instanceof Offer || message instanceof Piece || message instanceof Refusal)) {
            server.receive(from, message);
        } else if (fetch != null) {
            fetch.receive(from, message);
            look(fetch);
        }
    }

    private void look(CopyFetch current) {
        Runnable waiting = whenWhole;
        if (current.state() == State.FAILED) {
            giveUp(current.failure());
        } else if (current.state() == State.WHOLE && waiting != null) {
            whenWhole = null;
            LOG.info("Group {}: the snapshot from node {} is complete", group, current.from());
            waiting.run();
        }
    }

    private void giveUp(String why) {
        if (fetch != null) {
            LOG.warn(
                    "Group {}: failed to download a snapshot from node {}: {}",
                    group,
                    fetch.from(),
                    why);
            fetch = null;
            tryFromNs = environment.clock().monotonicNs() + TRY_AGAIN_NS;
            incoming.discard();
        }
    }

    private final class Received implements ChannelListener {
        @Override
        public void received(NodeId from, ByteBuffer message) {
            ByteBuffer copy =
                    ByteBuffer.allocate(message.remaining()).put(message.duplicate()).flip();
            // What is not taken here is sent again.
            executor.execute(() -> receive(from, copy));
        }

        @Override
        public void disconnected(NodeId peer) {
            executor.execute(
                    () -> {
                        if (fetch != null) {
                            fetch.disconnected(peer);
                            look(fetch);
                        }
                    });
        }
    }
}
