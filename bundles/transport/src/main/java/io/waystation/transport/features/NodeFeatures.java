package io.waystation.transport.features;

import io.waystation.internal.cluster.ClusterUpgrade;
import io.waystation.internal.cluster.UpgradeStatus;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.text.Text;
import io.waystation.transport.conversion.FirstRelease;
import io.waystation.transport.features.FeatureState.Stage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Keeps this node's feature level and cluster id synchronized with its cluster. A new state is
 * stored before it is used or announced. Thread-safe; the transport's I/O thread never takes the
 * lock.
 */
public final class NodeFeatures implements ClusterFeatures, ClusterUpgrade, AutoCloseable {

    /** The transport channel on which nodes announce their states. */
    public static final String CHANNEL = "features";

    private static final Logger LOG = LoggerFactory.getLogger(NodeFeatures.class);
    private static final long CONFIRM_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final NodeId self;
    private final FeatureFile file;
    private final NodeEnvironment environment;
    private final Membership membership;
    private final ReplicaAlarms alarms;
    private final PeerLevels peers = new PeerLevels(this::requiredLevel);
    private final List<Path> newerLogs;
    private volatile FeatureState state;
    private volatile boolean isConversionDue;
    private volatile @Nullable FeatureExchange exchange;

    // The following fields are guarded by this object's lock.
    private boolean hasWriteFailed;
    private boolean hasRefusedLowerLevel;

    /**
     * Loads or creates this node's feature level and cluster id, without keeping a membership
     * record outside the data directory.
     */
    public NodeFeatures(NodeId self, Path data, boolean isStandalone, NodeEnvironment environment) {
        this(self, data, isStandalone, environment, null, ReplicaAlarms.NONE);
    }

    /**
     * Loads or creates this node's feature level and cluster id. Must be called before anything
     * else writes to the data directory.
     *
     * @param membershipFile the membership record, outside the data directory, or null to keep no
     *     record
     * @throws WaystationException ({@code FATAL}) if the state file is unreadable or was written by
     *     a newer release
     */
    public NodeFeatures(
            NodeId self,
            Path data,
            boolean isStandalone,
            NodeEnvironment environment,
            @Nullable Path membershipFile,
            ReplicaAlarms alarms) {
        this.alarms = alarms;
        membership = new Membership(self, data, membershipFile, alarms);
        this.self = self;
        this.environment = environment;
        file = new FeatureFile(data);
        Optional<FeatureState> stored =
                membership.load(file, isStandalone).or(() -> storeAssignedId(file, environment));
        FeatureState found = stored.orElseGet(this::initialState);
        FeatureState loaded = found.converted();
        isConversionDue = !loaded.equals(found);
        Stage inCluster = loaded.stage() == Stage.STANDALONE ? Stage.JOINING : loaded.stage();
        FeatureState first =
                loaded.with(isStandalone ? Stage.STANDALONE : inCluster, loaded.level());
        StandaloneLogs logs = new StandaloneLogs(data);
        boolean joinsWithNewerLevel =
                first.stage() == Stage.JOINING && !FeatureLevel.BASE.isAtLeast(first.level());
        // Record the message logs whose format may be newer than the cluster supports. Such logs
        // were either written in standalone mode or restored from a backup. There is no state file
        // after a restore.
        if (joinsWithNewerLevel && (loaded.stage() == Stage.STANDALONE || stored.isEmpty())) {
            logs.record();
        }
        newerLogs = joinsWithNewerLevel ? logs.remaining() : List.of();
        // If there is no state file, run at the base level until one has been written. The node
        // can then start on a full disk without using a level that it has not persisted. A new node
        // remains a joining one, or it would be taken for an upgraded node, which admits anyone.
        Stage unstored = loaded.stage() == Stage.JOINING ? Stage.JOINING : first.stage();
        state = stored.isPresent() ? first : first.with(unstored, FeatureLevel.BASE);
        if (isConversionDue) {
            if (isStandalone) {
                convert();
            }
        } else if (stored.equals(Optional.of(first))) {
            logState();
        } else {
            tryMoveTo(first);
        }
    }

    /**
     * Returns the minimum feature level that a peer needs to read the data that this node may
     * replicate.
     */
    private FeatureLevel requiredLevel() {
        if (isConversionDue) {
            return FeatureLevel.LATEST;
        }
        return newerLogs.isEmpty() ? level() : state.level();
    }

    /**
     * Stores the id that a restore has assigned. It is confirmed from the start, so that this node
     * never connects to one that still has the data from before the restore.
     */
    private static Optional<FeatureState> storeAssignedId(
            FeatureFile file, NodeEnvironment environment) {
        Optional<FeatureState> assigned =
                file.assignedId()
                        .map(id ->
                                new FeatureState(
                                        Stage.FINALIZED,
                                        FeatureLevel.LATEST,
                                        id,
                                        environment.clock().wallMs(),
                                        true,
                                        0));
        assigned.ifPresent(file::write);
        return assigned;
    }

    @Override
    public boolean isIdConfirmed() {
        return confirmedId().isPresent();
    }

    private FeatureState initialState() {
        ClusterId id = ClusterId.generate(new SecureRandom());
        long nowMs = environment.clock().wallMs();
        if (file.isNewNode() || membership.isRejoining()) {
            return new FeatureState(Stage.JOINING, FeatureLevel.LATEST, id, nowMs);
        }
        FeatureLevel level = file.wasDamaged() ? FeatureLevel.BASE : FirstRelease.LEVEL;
        return new FeatureState(Stage.MEMBER, level, id, FeatureState.UNKNOWN_CREATION_MS);
    }

    /** Returns whether the stored level is still below {@link FeatureLevel#BASE}. */
    public boolean isConversionDue() {
        return isConversionDue;
    }

    /**
     * Stores the converted state, which releases before 1.2.0 cannot open. A cluster node calls
     * this after it has probed its peers, and before it starts anything else.
     *
     * @throws WaystationException if a peer runs an earlier release, or the state cannot be stored
     */
    public synchronized void convert() {
        Optional<NodeId> older = peers.lastRefused();
        if (older.isPresent()) {
            throw new WaystationException(
                    Category.FATAL,
                    "Node %s cannot start: its data is at feature level %s, and node %s still runs an earlier release. The data has not been converted. %s"
                            .formatted(
                                    self,
                                    state.convertedFrom(),
                                    older.get(),
                                    FeatureLevel.WAYS_FORWARD));
        }
        LOG.info("Converting the data from feature level {}", state.convertedFrom());
        moveTo(state);
        isConversionDue = false;
    }

    /**
     * Returns the registry in which the transport records the feature level that each connected
     * peer supports.
     */
    public PeerLevels peers() {
        return peers;
    }

    /** Returns the peers that are listed in the membership record, each as {@code id@host:port}. */
    public List<String> recordedPeers() {
        return membership.recordedPeers();
    }

    /**
     * Returns the cluster id if it is confirmed. Peers with a different confirmed id must be
     * refused.
     */
    public Optional<ClusterId> confirmedId() {
        return state.confirmedId();
    }

    @Override
    public boolean isRejoining() {
        return membership.isRejoining();
    }

    /**
     * Records that a controller leader has responded to this node. May block on disk I/O.
     *
     * @param clusterId the id in that controller's topology, or empty if it has none yet
     */
    public synchronized void follow(String clusterId) {
        if (state.stage() == Stage.JOINING) {
            return;
        }
        membership.rejoined();
        FeatureState next =
                clusterId.isEmpty() ? state : snapshot().following(new ClusterId(clusterId));
        if (!next.equals(state)) {
            tryMoveTo(next);
        }
    }

    /**
     * Starts exchanging feature levels and cluster ids with the other nodes. Call it once, and only
     * on a cluster node.
     */
    public synchronized void start(NodeTransport transport) {
        exchange = new FeatureExchange(this, transport, environment, alarms);
        reconcile();
    }

    @Override
    public FeatureLevel level() {
        return state.activeLevel();
    }

    @Override
    public Optional<ClusterId> clusterId() {
        return state.clusterId();
    }

    @Override
    public boolean isUpgradedFromFirstRelease() {
        return state.createdMs() == FeatureState.UNKNOWN_CREATION_MS;
    }

    @Override
    public boolean isJoining() {
        return state.stage() == Stage.JOINING;
    }

    @Override
    public OptionalInt convertedFrom() {
        int level = state.convertedFrom();
        return level == 0 ? OptionalInt.empty() : OptionalInt.of(level);
    }

    @Override
    public Text obstacle(FeatureLevel required, String feature) {
        return state.stage() == Stage.JOINING
                ? Text.of(
                        "FEATURE_LEVEL_JOINING",
                        "{0} requires feature level {1}, but node {2} has not joined its cluster"
                                + " yet. Start all nodes and check 'waystation cluster status'.",
                        feature,
                        required,
                        self)
                : ClusterFeatures.super.obstacle(required, feature);
    }

    @Override
    public UpgradeStatus status(Set<NodeId> ignored) {
        return snapshot().status(ignored);
    }

    @Override
    public synchronized UpgradeStatus finalizeUpgrade(Set<NodeId> ignored) {
        ClusterSnapshot snapshot = snapshot();
        List<Text> blockers = snapshot.blockers(ignored);
        Check.input(
                blockers.isEmpty(),
                Text.of(
                        "FINALIZE_REFUSED",
                        "Cannot finalize the upgrade. {0}",
                        Text.join(" ", blockers)));
        moveTo(snapshot.finalized());
        awaitConfirmation(snapshot.announced().keySet());
        return status(ignored);
    }

    private synchronized void awaitConfirmation(Set<NodeId> nodes) {
        Set<NodeId> pending = new TreeSet<>(nodes);
        long deadlineNs = environment.clock().monotonicNs() + CONFIRM_TIMEOUT_NS;
        while (true) {
            snapshot()
                    .announced()
                    .forEach((node, announcement) -> {
                        if (announcement.state().activeLevel().isAtLeast(FeatureLevel.LATEST)) {
                            pending.remove(node);
                        }
                    });
            if (pending.isEmpty()) {
                return;
            }
            long remainingNs = deadlineNs - environment.clock().monotonicNs();
            if (remainingNs <= 0 || Thread.currentThread().isInterrupted()) {
                throw new WaystationException(
                        Category.RETRY,
                        "The upgrade is finalized on node "
                                + self
                                + ", but nodes "
                                + pending
                                + " have not confirmed it. They follow automatically; check their"
                                + " logs and do not downgrade them.");
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, remainingNs);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    FeatureState state() {
        return state;
    }

    private ClusterSnapshot snapshot() {
        FeatureExchange running = exchange;
        Announcement own =
                new Announcement(
                        state, running == null ? Set.of(self) : running.transport().nodes());
        Map<NodeId, FeatureLevel> supported = peers.supported();
        supported.put(self, FeatureLevel.LATEST);
        Map<NodeId, Announcement> announced =
                new TreeMap<>(running == null ? Map.of() : running.announcements());
        announced.put(self, own);
        return new ClusterSnapshot(own, supported, announced);
    }

    synchronized void reconcile() {
        FeatureState next = nextState();
        if (!next.level().isAtLeast(requiredLevel())) {
            if (!hasRefusedLowerLevel) {
                LOG.error(
                        "The cluster is at feature level {}, but {} was written at level {}."
                                + " Upgrade the other nodes and run 'waystation cluster"
                                + " finalize-upgrade'",
                        next.level(),
                        newerLogs,
                        state.level());
            }
            hasRefusedLowerLevel = true;
        } else if (!next.equals(state)) {
            boolean isOtherCluster =
                    state.stage() == Stage.JOINING
                            && !next.clusterId().equals(membership.recordedId());
            tryMoveTo(next);
            // A finalized cluster was upgraded or restored, so its own nodes provide the
            // controller.
            if (isOtherCluster && next.equals(state) && next.stage() != Stage.FINALIZED) {
                // The rejoin is complete: all nodes had lost their data, and they have now formed a
                // new cluster.
                membership.rejoined();
            }
        }
        recordMembership();
        notifyAll();
    }

    private FeatureState nextState() {
        ClusterSnapshot snapshot = snapshot();
        if (state.stage() != Stage.JOINING) {
            return snapshot.next();
        }
        FeatureState next =
                membership.isRejoining()
                        ? snapshot.rejoin(membership.recordedId())
                        : snapshot.next();
        return snapshot.areAllJoining() && next.clusterId().isPresent() ? next.confirmed() : next;
    }

    private synchronized void recordMembership() {
        FeatureExchange running = exchange;
        if (running != null) {
            NodeTransport transport = running.transport();
            membership.update(
                    state,
                    transport.nodes().stream()
                            .filter(node -> !node.equals(self))
                            .map(node -> node + "@" + transport.address(node))
                            // Skip nodes that are being removed from the cluster, which no longer
                            // have an address.
                            .filter(entry -> !entry.endsWith("@"))
                            .toList());
        }
    }

    private synchronized void tryMoveTo(FeatureState next) {
        try {
            moveTo(next);
            hasWriteFailed = false;
        } catch (WaystationException e) {
            if (!hasWriteFailed) {
                LOG.error("This node stays at feature level {}: {}", level(), e.getMessage());
            }
            hasWriteFailed = true;
        }
    }

    private synchronized void moveTo(FeatureState next) {
        file.write(next);
        peers.raiseTo(next.activeLevel());
        state = next;
        logState();
        announce();
    }

    synchronized void announce() {
        FeatureExchange running = exchange;
        if (running != null) {
            running.send(snapshot().own());
        }
    }

    private void logState() {
        if (state.stage() == Stage.JOINING) {
            LOG.info("Waiting for the other nodes to determine the feature level");
        } else if (level().equals(FeatureLevel.LATEST)) {
            LOG.info("Feature level {}, cluster id {}", level(), state.id());
        } else {
            LOG.info(
                    "Feature level {}. When all nodes are upgraded, run 'waystation cluster"
                            + " finalize-upgrade' to enable level {}",
                    level(),
                    FeatureLevel.LATEST);
        }
    }

    @Override
    public void close() {
        FeatureExchange running = exchange;
        if (running != null) {
            running.close();
        }
    }
}
