package io.waystation.broker.group.lifecycle;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The replica that a replication strategy has opened on this node, together with its event mailbox
 * and its controller connection. An instance exists for as long as the strategy is attached to the
 * group. Confined to the group's executor, except that {@link #inSync(boolean)} is thread-safe.
 */
final class AttachedReplica implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AttachedReplica.class);
    private static final int REPORTED_DROPS_MAX = 100;

    /**
     * The senders and reasons of dropped replication messages, kept so that each combination is
     * logged once.
     */
    private final Set<String> reportedDrops = new HashSet<>();

    /** The peers that have sent nothing since their connection closed. */
    private final Set<NodeId> disconnected = new HashSet<>();

    private final ReplicationStrategy strategy;
    private final ReplicaContext context;
    private final DecisionTracker decisions;
    private final StrategyMailbox mailbox;
    private final Replica replica;
    private volatile Set<NodeId> reportedInSync;
    private boolean needsRebuild;

    /**
     * Opens the replica without starting it.
     *
     * @param decisions the controller connection that {@code context} contains
     * @param mailbox the listener that {@code context} contains
     */
    AttachedReplica(
            ReplicationStrategy strategy,
            ReplicaContext context,
            DecisionTracker decisions,
            StrategyMailbox mailbox) {
        this.strategy = strategy;
        this.context = context;
        this.decisions = decisions;
        this.mailbox = mailbox;
        this.reportedInSync = Set.of(context.node());
        this.replica = strategy.open(context);
    }

    ReplicationStrategy strategy() {
        return strategy;
    }

    Replica replica() {
        return replica;
    }

    DecisionTracker decisions() {
        return decisions;
    }

    /** Processes the events that the strategy has queued, if any. */
    void poll() {
        if (mailbox.hasPending()) {
            mailbox.drain();
        }
    }

    void disconnected(NodeId peer) {
        disconnected.add(peer);
        replica.disconnected(peer);
    }

    /** Returns whether a master is certain that it is the only one. */
    boolean isConfirmed(Term term, long nowNs) {
        long leaseNs = decisions.leaseUntilNs(term);
        return strategy.isSelfElected() || (leaseNs != Long.MIN_VALUE && nowNs - leaseNs < 0);
    }

    /**
     * Returns whether a master cannot commit, because it has lost an in-sync replica and needs the
     * controller to continue without it. The strategy notices that only once a write has waited.
     */
    boolean isStranded(Term term) {
        return !isConfirmed(term, context.environment().clock().monotonicNs())
                && inSync(true).stream().anyMatch(disconnected::contains);
    }

    void receive(NodeId from, ByteBuffer message) {
        disconnected.remove(from);
        try {
            replica.receive(from, message);
        } catch (WaystationException e) {
            if (e.category() != Category.ERROR) {
                throw e;
            }
            String problem = String.valueOf(e.getMessage());
            if (reportedDrops.size() < REPORTED_DROPS_MAX
                    && reportedDrops.add(from + " " + problem)) {
                LOG.warn(
                        "Group {}: strategy {} dropped a message from node {}: {}. This is expected"
                            + " during a strategy change; otherwise compare the nodes' releases and"
                            + " plugins",
                        context.group(),
                        strategy.name(),
                        from,
                        problem);
            }
        }
    }

    /**
     * Returns the in-sync set: the replicas that have every committed entry. The set is taken from
     * the controller's latest decision. If there is none, a master returns the set that its
     * replication strategy reported, and a slave returns an empty set.
     */
    Set<NodeId> inSync(boolean isMaster) {
        GroupDecision latest = decisions.latest();
        if (latest != null) {
            return latest.inSync();
        }
        return isMaster ? reportedInSync : Set.of();
    }

    /** Records the in-sync set that the strategy has reported. */
    void inSync(Set<NodeId> replicas) {
        reportedInSync = Set.copyOf(replicas);
    }

    /**
     * Returns the log position up to which each follower has confirmed replication. Meaningful only
     * on the master.
     */
    Map<NodeId, Long> followers() {
        Map<NodeId, Long> positions = new TreeMap<>();
        replica.followers().forEach((node, index) -> positions.put(node, positionAfter(index)));
        return positions;
    }

    /**
     * Returns the position of the first record after the given frame, or the end of the log if
     * there is none yet.
     */
    private long positionAfter(long index) {
        MessageLog log = context.log();
        LogBounds bounds = log.bounds();
        for (long i = Math.max(index + 1, bounds.firstIndex()); i <= bounds.lastIndex(); i++) {
            LogFrame frame = log.read(i);
            if (frame != null && frame.kind() == FrameKind.RECORD) {
                return BatchRecord.of(frame.payload()).position();
            }
        }
        return bounds.endPosition();
    }

    /**
     * Returns this node and the followers that have confirmed the log up to the given index.
     * Meaningful only on the master.
     */
    Set<NodeId> holders(long index) {
        Set<NodeId> holders = new TreeSet<>(Set.of(context.node()));
        replica.followers()
                .forEach((node, confirmedIndex) -> {
                    if (confirmedIndex >= index) {
                        holders.add(node);
                    }
                });
        return holders;
    }

    /**
     * Returns whether the given other replicas need this replica's vote to form a majority. Returns
     * false if the replication strategy does not elect its own master.
     */
    boolean isNeededForQuorum(Set<NodeId> others) {
        Set<NodeId> members = desiredMembers();
        return strategy.isSelfElected()
                && members.stream().filter(others::contains).count() <= members.size() / 2;
    }

    /** Returns the members of a group that elects its own master, including this one. */
    Set<NodeId> desiredMembers() {
        Set<NodeId> members = new TreeSet<>(decisions.desiredMembers());
        members.add(context.node());
        return members;
    }

    /** Returns whether this replica's data must be replaced by a copy from another node. */
    boolean needsRebuild() {
        return needsRebuild;
    }

    /**
     * Starts a rebuild of this replica at the master's request. Copies the unapplied log tail to
     * the quarantine, and marks the replica as needing a rebuild.
     *
     * @return false if the quarantine has no space for the log tail yet
     */
    boolean beginRebuild(Term term, long appliedIndex) {
        needsRebuild = needsRebuild || quarantineTail(term, appliedIndex);
        return needsRebuild;
    }

    /** Clears the rebuild mark, because the replica can take part in replication again. */
    void endRebuild() {
        needsRebuild = false;
    }

    /**
     * Copies the unapplied log tail, which may exist on no other replica, to the quarantine.
     *
     * @return false if the quarantine cannot accept it now
     */
    boolean quarantineTail(Term term, long appliedIndex) {
        try {
            context.ports().quarantine().keep(term, context.log().behind(appliedIndex));
            return true;
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
            return false;
        }
    }

    /** Closes the replica and stops delivering its events. */
    @Override
    public void close() {
        mailbox.close();
        replica.close();
    }
}
