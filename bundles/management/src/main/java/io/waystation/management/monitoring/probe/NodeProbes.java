package io.waystation.management.monitoring.probe;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.internal.health.ClientPortHealth;
import io.waystation.internal.health.LocalReplicas;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.Topology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.StatusRelay;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.security.acl.NodeAccess;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Probes the replicas of other nodes, and provides the results of the whole cluster. Runs on every
 * node; a node without peers probes nothing. Thread-safe.
 */
@Component(
        service = {
            NodeProbes.class,
            ClientPortHealth.class,
            NodeAlarmSource.class,
            StatusRelay.class
        },
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeProbes implements ClientPortHealth, NodeAlarmSource, StatusRelay {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProbes.class);
    private static final int TASKS_MAX = 64;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final NodeCall<String, BrokerStatus> STATUS =
            new NodeCall<>("probe.replicaStatus", String.class, BrokerStatus.class, CALL_TIMEOUT)
                    .readOnly();
    private static final NodeCall<String, Outages> OUTAGES =
            new NodeCall<>("probe.outages", String.class, Outages.class, CALL_TIMEOUT).readOnly();

    record Outages(List<Outage> outages) {}

    /** The node settings that this component reads. */
    public @interface Settings {
        String data_folder();

        String[] nameserver_list();
    }

    private final BackgroundExecutor rounds =
            new BackgroundExecutor("probes", TASKS_MAX, (_, e) -> LOG.error("Failed to probe", e));

    /** Keeps a stalled disk from stopping the rounds. */
    private final BackgroundExecutor recorder =
            new BackgroundExecutor(
                    "outages", TASKS_MAX, (_, e) -> LOG.error("Failed to record an outage", e));

    private final String self;
    private final NodeTransport transport;
    private final NodeCalls calls;
    private final ClusterTopology topology;
    private final OutageFile file;
    private final OutageLog outages;
    private final ReportExchange reports;
    private final Supplier<Prober> newProber;
    private volatile @Nullable LocalReplicas replicas;

    /** Created when the node first has a peer. Confined to {@link #rounds}. */
    private @Nullable Prober prober;

    /** The groups that any node has reported as available. Confined to {@link #rounds}. */
    private final Set<String> started = new HashSet<>();

    @Activate
    public NodeProbes(
            Settings settings,
            @Reference NodeTransport transport,
            @Reference NodeCalls calls,
            @Reference ClusterTopology topology,
            @Reference NodeAccess access) {
        self = transport.self().value();
        this.transport = transport;
        this.calls = calls;
        this.topology = topology;
        file = new OutageFile(Path.of(settings.data_folder(), "management", "outages"));
        outages = new OutageLog(self, file.read(), outage -> recorder.execute(() -> store(outage)));
        reports = new ReportExchange(transport, rounds::execute, this::updateOutages);
        List<String> seeds = List.of(settings.nameserver_list());
        newProber =
                () ->
                        new Prober(
                                transport,
                                access,
                                () -> nameServers(seeds),
                                reports,
                                () -> rounds.execute(this::round));
        calls.serve(STATUS, this::localStatus);
        calls.serve(OUTAGES, _ -> new Outages(outages.all()));
        rounds.repeat(PortProbe.INTERVAL, PortProbe.INTERVAL, this::round);
    }

    /** Starts reporting the replicas of this node's broker. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    public void bindReplicas(LocalReplicas bound) {
        replicas = bound;
    }

    /** Stops reporting them. */
    public void unbindReplicas(LocalReplicas unbound) {
        replicas = null;
    }

    /** Lists this node's name server first, so that no single one can mislead all nodes. */
    private List<String> nameServers(List<String> seeds) {
        String own = topology.self().endpoints().nameServer();
        return topology.current().nameServers(seeds).stream()
                .sorted(Comparator.comparing(address -> !address.equals(own)))
                .toList();
    }

    private List<LocalReplicas.Endpoint> endpoints() {
        return Optional.ofNullable(replicas).map(LocalReplicas::endpoints).orElse(List.of());
    }

    private void round() {
        if (prober == null && transport.nodes().size() > 1) {
            prober = newProber.get();
        }
        if (prober != null) {
            reports.publish(prober.update(served(reports.current()), started, endpoints()));
            updateOutages();
        }
    }

    /** Returns the groups that should accept messages at this site, sorted by name. */
    private List<String> served(ProbeReports current) {
        Topology known = topology.current();
        return known.groups().keySet().stream()
                .filter(group -> !known.isDraining(group))
                .map(GroupName::value)
                .filter(group -> !current.isMirrored(group))
                .toList();
    }

    private void updateOutages() {
        List<Observation> verdicts = verdicts();
        started.retainAll(verdicts.stream().map(Observation::group).toList());
        verdicts.stream()
                .filter(verdict -> verdict.result() == ProbeResult.AVAILABLE)
                .forEach(verdict -> started.add(verdict.group()));
        if (prober != null) {
            outages.update(transport.clock().wallMs(), verdicts);
        }
    }

    private void store(Outage outage) {
        LOG.warn(
                "Group {} was unavailable for {} ms: {} {} {}",
                outage.group(),
                outage.durationMs(),
                outage.cause(),
                outage.address(),
                outage.detail());
        file.write(outages.ended());
    }

    /** Returns the result for each group that this site serves. Never blocks. */
    public List<Observation> verdicts() {
        ProbeReports current = reports.current();
        return served(current).stream().map(current::verdict).toList();
    }

    /** Returns the client ports that no node has ever reached. Never blocks. */
    public List<Observation> neverReached() {
        return reports.current().neverReached();
    }

    /** Returns the lengths of a group's outages since this node started. Never blocks. */
    public LongSummaryStatistics outageDurationsMs(String group) {
        return outages.durationsMs(group);
    }

    /** Returns the latest outages that the responding nodes have recorded, newest first. Blocks. */
    List<Outage> outagesOfCluster() {
        List<Outage> all = new ArrayList<>(outages.all());
        List<String> others =
                reports.current().byNode().keySet().stream()
                        .filter(node -> !node.equals(self))
                        .toList();
        calls.callAll(others, OUTAGES, "")
                .responses()
                .values()
                .forEach(each -> all.addAll(each.outages()));
        return Outage.merge(all).stream().limit(OutageLog.OUTAGES_MAX).toList();
    }

    private <R> Optional<R> call(String node, NodeCall<String, R> call, String request) {
        try {
            return Optional.of(calls.call(node, call, request));
        } catch (ManagementException e) {
            LOG.debug("Call {} failed: {}", call.name(), e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public boolean isUnreachable(GroupName group, NodeId node) {
        return reports.current().isUnreachable(group.value(), node.value());
    }

    @Override
    public boolean isReachable(GroupName group, NodeId node) {
        return reports.current().isReachable(group.value(), node.value());
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        ProbeReports current = reports.current();
        return endpoints().stream()
                .flatMap(replica -> ProbeAlarms.of(self, replica.group(), current).stream())
                .toList();
    }

    @Override
    public boolean isClosed(String group, String address) {
        ProbeReports current = reports.current();
        return !current.portFaults(group, current.nodeAt(group, address)).isEmpty();
    }

    @Override
    public BrokerStatus status(String group, String address) {
        return call(reports.current().nodeAt(group, address), STATUS, group)
                .orElse(BrokerStatus.NONE);
    }

    private BrokerStatus localStatus(String group) {
        LocalReplicas local = replicas;
        return local == null
                ? BrokerStatus.NONE
                : local.status(new GroupName(group))
                        .completeOnTimeout(
                                BrokerStatus.NONE, CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
    }

    @Deactivate
    public void close() {
        rounds.close();
        reports.close();
        if (prober != null) {
            prober.close();
        }
        recorder.close();
    }
}
