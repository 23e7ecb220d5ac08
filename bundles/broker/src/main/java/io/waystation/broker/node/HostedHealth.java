package io.waystation.broker.node;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.site.SiteFence;
import io.waystation.broker.group.site.SiteSetup;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.health.DiskActivity;
import io.waystation.internal.health.DiskUser;
import io.waystation.internal.health.WatchedReplica;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.SerialExecutor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the progress and the faults of this node's replicas. Thread-safe; never blocks. */
final class HostedHealth implements DiskUser, NodeAlarmSource {
    private static final ReplicaAlarm READ_ONLY_COPY =
            new ReplicaAlarm(
                    "DR_READ_ONLY_COPY",
                    "",
                    0,
                    "This site has a read-only copy that is no longer mirrored and refuses clients."
                        + " To use it, choose \"Make copies writable\" on the Sites page, or run"
                        + " 'waystation dr promote'");

    private final Supplier<Collection<HostedGroup>> groups;

    HostedHealth(Supplier<Collection<HostedGroup>> groups) {
        this.groups = groups;
    }

    private Stream<GroupEngine> engines() {
        return groups.get().stream().flatMap(group -> group.engine().stream());
    }

    @Override
    public List<DiskActivity> activities() {
        return engines().flatMap(engine -> engine.control().diskActivities().stream()).toList();
    }

    @Override
    public List<WatchedReplica> replicas() {
        return engines().map(engine -> engine.control().watch()).toList();
    }

    /**
     * Returns the executors of this node's master replicas, so that they can be monitored for
     * stalls. Slaves are not monitored, because a slave's thread may block while it copies a large
     * truncated log tail to the quarantine.
     */
    @Override
    public Map<String, SerialExecutor> executors() {
        Map<String, SerialExecutor> executors = new HashMap<>();
        for (GroupEngine engine : engines().toList()) {
            String name = "the master of group " + engine.setup().group();
            engine.control().masterExecutor().ifPresent(executor -> executors.put(name, executor));
        }
        return executors;
    }

    @Override
    public Set<NodeId> successors() {
        return engines()
                .flatMap(engine -> engine.control().inSync().stream())
                .collect(Collectors.toSet());
    }

    /**
     * Returns the alarms of the replicas that no route leads to, so that the console cannot query
     * them: those that have stopped, belong to a mirror site, or have not served clients yet, such
     * as a restarted primary without a site lease.
     */
    @Override
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> alarms = new ArrayList<>();
        for (HostedGroup hosted : groups.get()) {
            String group = hosted.options().group().value();
            String stopReason = hosted.stopReason();
            if (stopReason != null) {
                String message = "The replica of group " + group + " has stopped: " + stopReason;
                alarms.add(new ReplicaAlarm("REPLICA_STOPPED", group, 0, message));
            }
            hosted.engine()
                    .filter(HostedHealth::leadsFormerCopy)
                    .ifPresent(_ -> alarms.add(ofGroup(group, READ_ONLY_COPY)));
            hosted
                    .engine()
                    .filter(engine ->
                            stopReason != null
                                    || !hosted.hasRoute()
                                    || !engine.site().fence().isOwner())
                    .stream()
                    .flatMap(engine -> engine.alarms().list().stream())
                    .forEach(alarm -> alarms.add(ofGroup(group, alarm)));
        }
        return alarms;
    }

    @Override
    public Set<NodeId> quorum() {
        return Set.of();
    }

    @Override
    public boolean resignLeadership() {
        return false;
    }

    /** Describes the read-only copies that this node leads; empty if there are none. */
    String readOnlyCopies() {
        String names =
                engines()
                        .filter(HostedHealth::leadsFormerCopy)
                        .map(engine -> engine.setup().group().value())
                        .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? ""
                : READ_ONLY_COPY.kind() + " (" + names + "): " + READ_ONLY_COPY.message();
    }

    /** Returns whether a replica is the master of a copy that no link keeps up to date any more. */
    private static boolean leadsFormerCopy(GroupEngine engine) {
        SiteFence fence = engine.site().fence();
        SiteSetup setup = fence.setup();
        return setup.isKnown()
                && !setup.site().isEmpty()
                && !setup.hasPeer()
                && !fence.isOwner()
                && engine.site().isMaster();
    }

    private static ReplicaAlarm ofGroup(String group, ReplicaAlarm alarm) {
        return new ReplicaAlarm(
                alarm.kind(),
                (group + " " + alarm.subject()).strip(),
                alarm.value(),
                "Group " + group + ": " + alarm.message(),
                alarm.subjects());
    }
}
