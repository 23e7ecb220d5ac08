package io.waystation.broker.node;

import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.PlacementStore;
import io.waystation.broker.replica.RetainedStore;
import io.waystation.broker.replica.RetainedStore.Cause;
import io.waystation.broker.replica.RetainedStores;
import io.waystation.internal.mastership.Placement;
import io.waystation.internal.settings.data.DataSettings;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Opens and closes this node's replicas according to its settings and the controller's placements.
 * A placement lists the nodes that host a replica of a broker group. Thread-safe, but must not be
 * called from an I/O thread.
 */
final class NodeGroups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeGroups.class);

    /**
     * The capacity of the task queue. It is harmless if a full queue drops a replica placement,
     * because the controller sends it again.
     */
    private static final int TASKS_MAX = 1_000;

    /**
     * The number of consecutive placement messages from the controller that must exclude this node
     * before its replica is removed. A single message is not enough: a deposed controller leader
     * may keep sending outdated placements for a second after the replica was added.
     */
    private static final int REMOVAL_NOTICES_MIN = 4;

    private static final long REMOVAL_NOTICE_GAP_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final long TOPOLOGY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The interval between the port changes of a group's replicas. The replicas change ports one at
     * a time, so that the others can keep accepting writes.
     */
    private static final long PORT_MOVE_GAP_NS = TimeUnit.SECONDS.toNanos(5);

    private static final String REPLICA_REMOVED = "the replica was removed from this node";

    private final NodeId self;
    private final HostedGroups settings;
    private final PlacementStore placements;
    private final NodeServices node;
    private final Consumer<Supplier<List<String>>> whenReady;
    private final SerialExecutor executor;
    private volatile Runnable healthListener = () -> {};
    private final Map<GroupName, HostedGroup> groups = new ConcurrentSkipListMap<>();

    /**
     * For each group, the consecutive placement messages from the controller that excluded this
     * node. Confined to the executor.
     */
    private final Map<GroupName, RemovalNotices> removalNotices = new TreeMap<>();

    /** The groups whose move to another port is scheduled. Confined to the executor. */
    private final Set<GroupName> moving = new HashSet<>();

    /**
     * The groups that have already been checked for a leftover store of a removed replica. Confined
     * to the executor.
     */
    private final Set<GroupName> abandoned = new HashSet<>();

    /** The failure reason of each replica that should run on this node but could not be opened. */
    private final Map<GroupName, String> failures = new ConcurrentSkipListMap<>();

    private final Map<GroupName, String> endpoints = new ConcurrentSkipListMap<>();

    // The following fields are guarded by this object's monitor.
    private final Set<ReplicationStrategy> strategies = new LinkedHashSet<>();
    private boolean isReady;
    private boolean isClosed;

    private record RemovalNotices(int count, long lastNs) {}

    /**
     * Opens the replicas that the stored placements or, failing that, the settings assign to this
     * node.
     *
     * @param whenReady called with the groups' endpoints when all of them are ready, and after each
     *     later change. Calls may overlap, so it gets a supplier of the current ones
     * @throws io.waystation.spi.WaystationException if a port or a store cannot be opened
     */
    NodeGroups(
            HostedGroups settings, NodeServices node, Consumer<Supplier<List<String>>> whenReady) {
        this.self = settings.self();
        this.settings = settings;
        this.placements = new PlacementStore(settings.directory());
        this.node = node;
        this.whenReady = whenReady;
        this.executor = node.environment().backgroundExecutor("placement", TASKS_MAX);
        try {
            for (BrokerOptions options : settings.all(placements)) {
                // If the controller assigned the port, only record a failure to open the replica,
                // so that the rest of the node still starts.
                if (settings.layout().hasAssignedPort(options.group())) {
                    tryOpen(options);
                } else {
                    open(options);
                }
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        checkReady();
        node.controllers().watch(placement -> executor.execute(() -> applyPlacement(placement)));
        executor.execute(this::followTopology);
    }

    /** Returns the directory that contains the stores of all groups. */
    Path directory() {
        return settings.directory();
    }

    /** Returns a weakly consistent view of the hosted groups, sorted by name. */
    Collection<HostedGroup> all() {
        return groups.values();
    }

    /** Returns the data settings of every replica that belongs on this node. */
    Map<GroupName, DataSettings.ReplicaSettings> dataSettings() {
        DataSettings.ReplicaSettings closed = new DataSettings.ReplicaSettings(Map.of(), Map.of());
        Map<GroupName, DataSettings.ReplicaSettings> replicas = new TreeMap<>();
        failures.keySet().forEach(name -> replicas.put(name, closed));
        groups.forEach((name, group) ->
                replicas.put(
                        name,
                        group.engine().map(engine -> engine.settings().report()).orElse(closed)));
        return replicas;
    }

    /** Returns "group: reason" for each group that has stopped on this node. */
    List<String> stopped() {
        List<String> stopped = new ArrayList<>();
        groups.forEach((name, group) -> {
            String reason = group.stopReason();
            if (reason != null) {
                stopped.add(name + ": " + reason);
            }
        });
        failures.forEach((name, reason) -> stopped.add(name + ": " + reason));
        return stopped;
    }

    /**
     * Sets the listener that is called, on any thread, when the health of a group may have changed.
     */
    void onHealthChange(Runnable listener) {
        healthListener = listener;
    }

    @Nullable HostedGroup find(GroupName group) {
        return groups.get(group);
    }

    /** Registers a replication strategy with all current and future groups. */
    synchronized void attach(ReplicationStrategy next) {
        strategies.add(next);
        all().forEach(group -> group.attach(next));
    }

    /**
     * Unregisters a replication strategy from all groups. The mastership handovers of all groups
     * are started first, so that they run in parallel.
     */
    void detach(ReplicationStrategy removed) {
        synchronized (this) {
            strategies.remove(removed);
        }
        all().stream().filter(group -> group.uses(removed)).forEach(HostedGroup::beginHandOver);
        all().forEach(group -> group.detach(removed));
    }

    /**
     * Unregisters a strategy that will not return. Its replicas disconnect at once, or their
     * masters would hold all writes while the other plugins and the console stop.
     */
    void detachForShutdown(ReplicationStrategy removed) {
        List<Broker> users = brokers().filter(broker -> broker.uses(removed)).toList();
        detach(removed);
        users.forEach(Broker::disconnect);
    }

    private Stream<Broker> brokers() {
        return all().stream().flatMap(group -> Stream.ofNullable(group.broker()));
    }

    /**
     * Hands over all groups before their ports close, which blocks for a few seconds at most.
     *
     * @return supplies the nanoseconds for which clients still need the ports
     */
    LongSupplier prepareStop() {
        List<Broker> brokers = brokers().toList();
        brokers.forEach(Broker::beginHandOver);
        brokers.forEach(Broker::finishHandOver);
        return () -> all().stream().mapToLong(HostedGroup::clientWaitNs).max().orElse(0);
    }

    private void open(BrokerOptions options) {
        GroupName name = options.group();
        HostedGroup group = new HostedGroup(options, node, endpoint -> ready(name, endpoint));
        group.onHealthChange(() -> healthListener.run());
        groups.put(name, group);
        // The site's configuration may have changed while the group was being opened.
        var _ = group.applySite();
    }

    private void ready(GroupName group, String endpoint) {
        LOG.info("Broker listening on {}", endpoint);
        endpoints.put(group, endpoint);
        checkReady();
    }

    private void checkReady() {
        synchronized (this) {
            if (isClosed || (!isReady && !endpoints.keySet().containsAll(groups.keySet()))) {
                return;
            }
            isReady = true;
        }
        whenReady.accept(() -> List.copyOf(endpoints.values()));
    }

    /**
     * Adds or removes this node's replica of a group according to the controller's placement, which
     * lists the group's nodes. The controller resends the placement every second until it has taken
     * effect.
     */
    private void applyPlacement(Placement assignment) {
        GroupName group = assignment.group();
        boolean isMember = assignment.members().contains(self);
        if (isMember == groups.containsKey(group)) {
            removalNotices.remove(group);
        } else if (isMember) {
            join(assignment);
        } else if (confirmRemoval(group) && !isNeededByClients(group)) {
            leave(assignment);
        }
    }

    private boolean isNeededByClients(GroupName group) {
        HostedGroup hosted = groups.get(group);
        return hosted != null && hosted.clientWaitNs() > 0;
    }

    private boolean confirmRemoval(GroupName group) {
        long nowNs = node.environment().clock().monotonicNs();
        RemovalNotices before = removalNotices.get(group);
        int previousCount =
                before != null && nowNs - before.lastNs < REMOVAL_NOTICE_GAP_NS_MAX
                        ? before.count
                        : 0;
        RemovalNotices now = new RemovalNotices(previousCount + 1, nowNs);
        removalNotices.put(group, now);
        return now.count >= REMOVAL_NOTICES_MIN;
    }

    private void join(Placement assignment) {
        GroupName group = assignment.group();
        if (!settings.layout().groups().contains(group)) {
            LOG.info(
                    "Group {} is assigned to this node, but is not in broker.groups or in its copy"
                            + " of the topology yet",
                    group);
            return;
        }
        placements.save(group, assignment.members());
        tryOpen(settings.options(group, assignment.members()));
    }

    /**
     * Opens a replica, and records the reason if that fails. The controller's next placement
     * triggers a retry.
     */
    private void tryOpen(BrokerOptions options) {
        GroupName group = options.group();
        try {
            synchronized (this) {
                if (isClosed) {
                    return;
                }
                open(options);
                strategies.forEach(Objects.requireNonNull(groups.get(group))::attach);
            }
            failures.remove(group);
            LOG.info("Opened the replica of group {}", group);
        } catch (WaystationException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(failures.put(group, reason))) {
                LOG.error("Failed to open the replica of group {}; will retry: {}", group, reason);
            }
        }
        healthListener.run();
    }

    private void followTopology() {
        executor.schedule(TOPOLOGY_INTERVAL_NS, this::followTopology);
        GroupLayout layout = settings.layout();
        failures.keySet().removeIf(layout::excludesThisNode);
        // Also covers the changes of a group's role at its site, which raise no event.
        healthListener.run();
        retainAbandoned(layout);
        for (HostedGroup hosted : all()) {
            BrokerOptions options = hosted.options();
            GroupName group = options.group();
            if (layout.deletedGroups().contains(group)) {
                remove(group, RetainedStore.GROUP_DELETED);
            } else if (layout.port(group) != options.bind().getPort() && moving.add(group)) {
                int turn = Math.max(0, layout.members(group).indexOf(self));
                executor.schedule(turn * PORT_MOVE_GAP_NS, () -> movePort(group));
            }
        }
    }

    private void movePort(GroupName group) {
        moving.remove(group);
        HostedGroup hosted = groups.get(group);
        if (hosted != null && settings.layout().groups().contains(group)) {
            BrokerOptions next = settings.options(group, hosted.options().replicas().members());
            LOG.info("Moving group {} to port {}", group, next.bind().getPort());
            hosted.beginHandOver();
            groups.remove(group);
            hosted.close();
            endpoints.remove(group);
            tryOpen(next);
            checkReady();
        }
    }

    private void leave(Placement assignment) {
        placements.save(assignment.group(), assignment.members());
        remove(assignment.group(), REPLICA_REMOVED);
    }

    private void remove(GroupName group, String detail) {
        HostedGroup leaving = groups.remove(group);
        removalNotices.remove(group);
        if (leaving != null) {
            leaving.close();
            LOG.info("Removed the replica of group {} from this node", group);
        }
        retain(group, detail);
        endpoints.remove(group);
        healthListener.run();
        checkReady();
    }

    /**
     * Quarantines the stores of replicas that were removed from this node while they were not open.
     */
    private void retainAbandoned(GroupLayout layout) {
        for (GroupName group : layout.deletedGroups()) {
            if (!groups.containsKey(group) && abandoned.add(group)) {
                retain(group, RetainedStore.GROUP_DELETED);
            }
        }
        for (GroupName group : layout.groups()) {
            if (groups.containsKey(group) || !layout.excludesThisNode(group)) {
                abandoned.remove(group);
            } else if (abandoned.add(group)
                    && placements.members(group).filter(all -> !all.contains(self)).isPresent()) {
                retain(group, REPLICA_REMOVED);
            }
        }
    }

    private void retain(GroupName group, String detail) {
        Path store = settings.directory().resolve(group.value());
        if (Files.exists(store)) {
            new RetainedStores(settings.directory()).retain(group, store, Cause.REMOVED, detail);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        executor.close();
        all().forEach(HostedGroup::beginHandOver);
        all().forEach(HostedGroup::close);
    }
}
