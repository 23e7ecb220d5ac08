package io.waystation.management.service;

import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.cluster.plugin.PluginExtensions;
import io.waystation.management.cluster.stop.StopApi;
import io.waystation.management.cluster.stop.StopGuard;
import io.waystation.management.core.auth.SessionRegistry;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.feature.Duty;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.PeriodicRefresh;
import io.waystation.management.monitoring.alert.AlarmBoard;
import io.waystation.management.monitoring.alert.HandlingStore;
import io.waystation.management.monitoring.alert.NodeAlarms;
import io.waystation.management.monitoring.alert.Notifiers;
import io.waystation.management.monitoring.metrics.History;
import io.waystation.management.monitoring.metrics.HistoryStore;
import io.waystation.management.monitoring.probe.Availability;
import io.waystation.management.monitoring.probe.NodeProbes;
import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.management.security.acl.NodeAccess;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** The periodic observation of the cluster, which feeds the history, metrics and alarms. */
final class SamplingFeature implements ManagementFeature {
    private static final Logger LOG = LoggerFactory.getLogger(SamplingFeature.class);

    @Override
    public List<Class<?>> endpoints() {
        return List.of(History.class, Availability.class, StopApi.class);
    }

    @Override
    public void start(NodeServices node) {

        HistoryStore history =
                node.add(HistoryStore.open(node.get(LocalNode.class).managementData()));
        node.onStop(history::close);
        node.alarms(history.alarms());
        Monitoring monitoring =
                node.add(
                        new Monitoring(
                                node.get(LocalNode.class).id(),
                                node.get(NodeLookup.class)::areRolesRunning,
                                node.get(PluginExtensions.class)::reports,
                                node.get(InstantSource.class)));
        NodeTransport transport = node.get(NodeTransport.class);
        monitoring.watchNode(
                node.get(NodeLookup.class)::isStopping,
                () -> Math.max(1, transport.nodes().size()));
        monitoring.watchLockout(node.get(NodeAccess.class)::lockout);
        node.add(stopGuard(node));
        monitoring.watchJms(history.traffic().jms()::latest);
        monitoring.watchProbes(node.get(NodeProbes.class));
        node.onStop(monitoring::close);

        node.get(RestartCoordinator.class).announceTo(node.get(HandlingStore.class)::planRestart);
        PeriodicRefresh alarms = new PeriodicRefresh("node-alarms", () -> collectAlarms(node));
        node.onStarted(alarms::start);
        node.onStop(alarms::close);
        Sampler sampler = sampler(node);
        node.onStarted(sampler::start);
        node.onStop(sampler::close);
        // Closing the client first ends the requests for which a sample waits.
        node.onStop(node.get(Cluster.class)::close);
    }

    private static StopGuard stopGuard(NodeServices node) {
        return new StopGuard(
                node.get(LocalNode.class),
                node.get(GroupReader.class),
                node.get(NodeCalls.class),
                node.get(RestartCoordinator.class),
                node.get(NodeLookup.class)::isStopping);
    }

    private static void collectAlarms(NodeServices node) {
        AlarmBoard board = node.get(AlarmBoard.class);
        InstantSource clock = node.get(InstantSource.class);
        Map<String, List<ReplicaAlarm>> byNode = node.get(NodeAlarms.class).ofCluster();
        node.get(DutyElection.class).observe(byNode);
        board.collectNodes(clock.millis(), byNode);
        board.collectPlugins(clock.millis(), node.get(PluginExtensions.class).clusterAlarms());
    }

    private static Sampler sampler(NodeServices node) {
        LocalNode self = node.get(LocalNode.class);
        RestartCoordinator restarts = node.get(RestartCoordinator.class);
        return new Sampler(
                node.get(Cluster.class),
                node.get(GroupReader.class),
                () ->
                        self.nodeIds().stream()
                                .filter(id -> !id.equals(self.id()) && !restarts.isConnected(id))
                                .toList(),
                node.get(NodeTls.class),
                node.get(HistoryStore.class),
                node.get(AlarmBoard.class),
                node.get(KeyValueCache.class),
                node.get(Notifiers.class),
                new MasterRebalancer(
                        self.id(),
                        () -> restartedMs(node.get(OperationLedger.class)),
                        node.get(KeyValueCache.class),
                        node.get(Duty.class)::isOnDuty,
                        () -> rebalanceMasters(node),
                        Thread::startVirtualThread),
                node.get(Monitoring.class),
                node.get(InstantSource.class));
    }

    private static long restartedMs(OperationLedger operations) {
        return operations
                .latest(OperationType.ROLLING_RESTART, "")
                .filter(restart -> restart.state() == Operation.State.DONE)
                .map(Operation::updatedMs)
                .orElse(Long.MIN_VALUE);
    }

    private static void rebalanceMasters(NodeServices node) {
        Operator operator =
                new Operator(
                        node.get(SessionRegistry.class).beginLocal(Management.AUTOMATIC), node);
        try {
            operator.feature(Nodes.class)
                    .balanceAutomatically(planned -> {
                        if (!planned.isPossible()) {
                            LOG.warn("Master rebalancing will be retried: {}", planned.obstacle());
                        }
                    });
        } finally {
            operator.signOut();
        }
    }
}
