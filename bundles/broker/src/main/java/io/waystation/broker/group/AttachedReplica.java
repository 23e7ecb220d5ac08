package io.waystation.broker.group;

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
 * The replica that a strategy has made on this node, and what it tells, from when the node takes
 * part by that strategy until it leaves it. For the group's executor; {@link #inSync} is for any
 * thread.
 */
final class AttachedReplica implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AttachedReplica.class);
    private static final int REPORTED_DROPS_MAX = 100;

    /** Each sender and reason is logged once. */
    private final Set<String> reportedDrops = new HashSet<>();

    private final ReplicationStrategy strategy;
    private final ReplicaContext context;
    private final DecisionWatch decisions;
    private final StrategyMailbox mailbox;
    private final Replica replica;
    private volatile Set<NodeId> closeFollowers;
    private boolean hasToBeRebuilt;

    /**
     * Opens it, and does not start it.
     *
     * @param decisions its way to the controller, as the context has it
     * @param mailbox its listener, as the context has it
     */
    AttachedReplica(
            ReplicationStrategy strategy,
            ReplicaContext context,
            DecisionWatch decisions,
            StrategyMailbox mailbox) {
        this.strategy = strategy;
        this.context = context;
        this.decisions = decisions;
        this.mailbox = mailbox;
        this.closeFollowers = Set.of(context.node());
        this.replica = strategy.open(context);
    }

    ReplicationStrategy strategy() {
        return strategy;
    }

    Replica replica() {
        return replica;
    }

    DecisionWatch decisions() {
        return decisions;
    }

    /** Takes what the strategy has told. */
    void look() {
        if (mailbox.isDue()) {
            mailbox.drain();
        }
    }

    void receive(NodeId from, ByteBuffer message) {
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

    // --- how far others are

    /**
     * Replicas that have every committed entry: as the controller has decided, else as a master has
     * told here.
     */
    Set<NodeId> inSync(boolean isMaster) {
        GroupDecision latest = decisions.latest();
        if (latest != null) {
            return latest.inSync();
        }
        return isMaster ? closeFollowers : Set.of();
    }

    /** The strategy tells who follows closely. */
    void inSync(Set<NodeId> replicas) {
        closeFollowers = Set.copyOf(replicas);
    }

    /** As master: up to which position each replica that follows has told to hold the log. */
    Map<NodeId, Long> followers() {
        Map<NodeId, Long> positions = new TreeMap<>();
        replica.followers().forEach((node, index) -> positions.put(node, endOf(index)));
        return positions;
    }

    /** Where the first record behind a frame starts, or will start. */
    private long endOf(long index) {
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

    /** As master: this node, and those that follow and have told to hold the log up to an index. */
    Set<NodeId> holders(long index) {
        Set<NodeId> holders = new TreeSet<>(Set.of(context.node()));
        replica.followers()
                .forEach(
                        (node, held) -> {
                            if (held >= index) {
                                holders.add(node);
                            }
                        });
        return holders;
    }

    // --- its data is replaced

    /** Whether the group elects its own master and these other replicas are no majority of it. */
    boolean isNeededForQuorum(Set<NodeId> others) {
        Set<NodeId> members = new TreeSet<>(decisions.desiredMembers());
        members.add(context.node());
        return strategy.isSelfElected()
                && members.stream().filter(others::contains).count() <= members.size() / 2;
    }

    /** Whether its data has to be replaced by a copy of another node's. */
    boolean hasToBeRebuilt() {
        return hasToBeRebuilt;
    }

    /**
     * It has to be, by what its master says.
     *
     * @return false while there is no room for what this replica alone has
     */
    boolean beginRebuild(Term term, long appliedIndex) {
        hasToBeRebuilt = hasToBeRebuilt || keepTail(term, appliedIndex);
        return hasToBeRebuilt;
    }

    /** It can follow again. */
    void endRebuild() {
        hasToBeRebuilt = false;
    }

    /** Whether what was not applied, and may not be anywhere else, is in quarantine. */
    boolean keepTail(Term term, long appliedIndex) {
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

    /** Takes no more part, and tells nothing more. */
    @Override
    public void close() {
        mailbox.close();
        replica.close();
    }
}
