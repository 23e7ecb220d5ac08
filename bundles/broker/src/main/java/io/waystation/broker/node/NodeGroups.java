package io.waystation.broker.node;

import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.PlacementFolder;
import io.waystation.broker.replica.RetainedStore.Cause;
import io.waystation.broker.replica.RetainedStores;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.mastership.Placement;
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

/**
 * The groups of which this node has a replica: those of its settings, and what the controller has
 * changed about that since. Methods may be called from any thread but an I/O thread.
 */
final class NodeGroups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeGroups.class);

    /** Of what the controller tells; it tells again. */
    private static final int TASKS_MAX = 1_000;

    /**
     * How often on end it has to be said that a replica is not wanted: a voter may lead on for a
     * second that others have replaced, and not know that the replica was added.
     */
    private static final int TOLD_MIN = 4;

    private static final long ON_END_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long TOPOLOGY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The replicas of a group change their port this far apart, so that the group stays writable.
     */
    private static final long PORT_MOVE_GAP_NS = TimeUnit.SECONDS.toNanos(5);

    private static final String REPLICA_REMOVED = "the replica was removed from this node";
    private static final String GROUP_DELETED = "the broker group was deleted";

    private final NodeId self;
    private final HostedGroups settings;
    private final PlacementFolder placements;
    private final NodeServices node;
    private final Consumer<List<String>> whenReady;
    private final SerialExecutor executor;
    private volatile Runnable healthListener = () -> {};
    private final Map<GroupName, HostedGroup> groups = new ConcurrentSkipListMap<>();

    /** By tasks of the executor alone. */
    private final Map<GroupName, Unwanted> unwanted = new TreeMap<>();

    /** The groups whose move to another port is scheduled. Confined to the executor. */
    private final Set<GroupName> moving = new HashSet<>();

    /** The groups whose leftover store has been looked for. Confined to the executor. */
    private final Set<GroupName> abandoned = new HashSet<>();

    /** Why replicas that should run here could not be opened. */
    private final Map<GroupName, String> failures = new ConcurrentSkipListMap<>();

    // Under the lock of this:
    private final Map<GroupName, String> endpoints = new TreeMap<>();
    private final Set<ReplicationStrategy> strategies = new LinkedHashSet<>();
    private boolean isReady;
    private boolean isClosed;

    private record Unwanted(int times, long lastNs) {}

    /**
     * Opens the groups that were here last, or that the settings name.
     *
     * @param whenReady called once, when each of them has done its part, with where clients find
     *     them
     * @throws io.waystation.spi.WaystationException as {@link Broker} does
     */
    NodeGroups(HostedGroups settings, NodeServices node, Consumer<List<String>> whenReady) {
        this.self = settings.self();
        this.settings = settings;
        this.placements = new PlacementFolder(settings.folder());
        this.node = node;
        this.whenReady = whenReady;
        this.executor = node.environment().executor("placement", TASKS_MAX);
        try {
            for (BrokerOptions options : settings.all(placements)) {
                // A port that the controller assigned must not keep the whole node from starting.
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
        lookWhetherReady();
        node.controllers().watch(placement -> executor.execute(() -> placed(placement)));
        executor.execute(this::followTopology);
    }

    /** Returns the directory that contains the stores of all groups. */
    Path directory() {
        return settings.folder();
    }

    /** By name; changes while it is read show or do not. */
    Collection<HostedGroup> all() {
        return groups.values();
    }

    /** Returns "group: reason" for each group that has stopped on this node. */
    List<String> stopped() {
        List<String> stopped = new ArrayList<>();
        groups.forEach(
                (name, group) -> {
                    String reason = group.stopReason();
                    if (reason != null) {
                        stopped.add(name + ": " + reason);
                    }
                });
        failures.forEach((name, reason) -> stopped.add(name + ": " + reason));
        return stopped;
    }

    /** Sets who is notified, on any thread, when {@link #stopped} may have changed. */
    void onHealthChange(Runnable listener) {
        healthListener = listener;
    }

    @Nullable HostedGroup find(GroupName group) {
        return groups.get(group);
    }

    /** A strategy is there, for those groups that have it. */
    synchronized void attach(ReplicationStrategy next) {
        strategies.add(next);
        all().forEach(group -> group.attach(next));
    }

    /** A strategy goes; all at once: what waits for one does not add to what waits for others. */
    void detach(ReplicationStrategy gone) {
        synchronized (this) {
            strategies.remove(gone);
        }
        all().stream().filter(group -> group.uses(gone)).forEach(HostedGroup::beginHandOver);
        all().forEach(group -> group.detach(gone));
    }

    private void open(BrokerOptions options) {
        GroupName name = options.group();
        HostedGroup group = new HostedGroup(options, node, endpoint -> ready(name, endpoint));
        group.onHealthChange(() -> healthListener.run());
        groups.put(name, group);
    }

    private void ready(GroupName group, String endpoint) {
        LOG.info("Broker listening on {}", endpoint);
        synchronized (this) {
            endpoints.put(group, endpoint);
        }
        lookWhetherReady();
    }

    private void lookWhetherReady() {
        List<String> found;
        synchronized (this) {
            if (isReady || isClosed || !endpoints.keySet().containsAll(groups.keySet())) {
                return;
            }
            isReady = true;
            found = List.copyOf(endpoints.values());
        }
        whenReady.accept(found);
    }

    /** The controller tells it again each second until it is so. */
    private void placed(Placement told) {
        GroupName group = told.group();
        boolean isWanted = told.members().contains(self);
        if (isWanted == groups.containsKey(group)) {
            unwanted.remove(group);
        } else if (isWanted) {
            join(told);
        } else if (isSure(group)) {
            leave(told);
        }
    }

    private boolean isSure(GroupName group) {
        long nowNs = node.environment().clock().monotonicNs();
        Unwanted before = unwanted.get(group);
        int timesBefore = before != null && nowNs - before.lastNs < ON_END_NS ? before.times : 0;
        Unwanted now = new Unwanted(timesBefore + 1, nowNs);
        unwanted.put(group, now);
        return now.times >= TOLD_MIN;
    }

    private void join(Placement told) {
        GroupName group = told.group();
        if (!settings.layout().groups().contains(group)) {
            LOG.info(
                    "Group {} is assigned to this node, but is not in broker.groups or in its copy"
                            + " of the topology yet",
                    group);
            return;
        }
        placements.keep(group, told.members());
        tryOpen(settings.options(group, told.members()));
    }

    /** After a failure, the controller's next placement causes another attempt. */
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
        if (failures.keySet().removeIf(layout::excludesThisNode)) {
            healthListener.run();
        }
        retainAbandoned(layout);
        for (HostedGroup hosted : all()) {
            BrokerOptions options = hosted.options();
            GroupName group = options.group();
            if (layout.deletedGroups().contains(group)) {
                remove(group, GROUP_DELETED);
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
            tryOpen(next);
        }
    }

    private void leave(Placement told) {
        placements.keep(told.group(), told.members());
        remove(told.group(), REPLICA_REMOVED);
    }

    private void remove(GroupName group, String detail) {
        HostedGroup leaving = groups.remove(group);
        unwanted.remove(group);
        if (leaving != null) {
            leaving.close();
            LOG.info("Removed the replica of group {} from this node", group);
        }
        retain(group, detail);
        synchronized (this) {
            endpoints.remove(group);
        }
        healthListener.run();
        lookWhetherReady();
    }

    /** Finds the stores of replicas that were removed while they were not open. */
    private void retainAbandoned(GroupLayout layout) {
        for (GroupName group : layout.deletedGroups()) {
            if (!groups.containsKey(group) && abandoned.add(group)) {
                retain(group, GROUP_DELETED);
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
        Path store = settings.folder().resolve(group.value());
        if (Files.exists(store)) {
            new RetainedStores(settings.folder()).retain(group, store, Cause.REMOVED, detail);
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
