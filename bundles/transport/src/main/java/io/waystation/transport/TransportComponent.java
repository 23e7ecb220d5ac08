package io.waystation.transport;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.cluster.ClusterUpgrade;
import io.waystation.internal.cluster.UpgradeStatus;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.ClusterSecret;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.internal.transport.PeerDirectory;
import io.waystation.internal.transport.StandaloneTransport;
import io.waystation.launcherapi.Machine;
import io.waystation.launcherapi.NodeControl;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.env.NodeClock;
import io.waystation.transport.alarm.TransportAlarms;
import io.waystation.transport.clock.ClusterClock;
import io.waystation.transport.features.NodeFeatures;
import io.waystation.transport.health.ChannelSuspension;
import io.waystation.transport.tls.TlsService;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Provides this node's transport, and the feature level that is negotiated over it. */
@Component(
        immediate = true,
        configurationPid = {"io.waystation.node", "io.waystation.transport"},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class TransportComponent
        implements NodeTransport,
                PeerDirectory,
                ClusterUpgrade,
                NodeAlarmSource,
                ChannelSuspension {

    private static final Logger LOG = LoggerFactory.getLogger(TransportComponent.class);

    private static final String REJOINING = "NODE_REJOINING";
    private static final String MEMBERSHIP = "cluster.membership";

    /**
     * The node's settings. Declarative Services maps {@code _} in a method name to {@code .} in the
     * key.
     */
    public @interface Settings {
        String node_id();

        int node_generation();

        String bind_address();

        int transport_port();

        String[] cluster_nodes();

        String cluster_secret();

        /** The absolute path of the node's data directory. */
        String data_folder();

        String advertised_address();

        String external_address();

        String console_address();

        String tls_mode();

        String tls_certificate();

        String tls_key();

        String tls_passwordFile();

        String tls_trust();

        String tls_hosts();
    }

    private final NodeTransport transport;
    private final NodeFeatures features;
    private final Generations generations;
    private final Admission admission;
    private final SecretStore secrets;
    private final TlsService tls;
    private final NodeClock clock;
    private final TransportAlarms alarms = new TransportAlarms();
    private final NodeControl process;

    /**
     * Starts the transport. Blocks briefly while the peers check that no other process is using
     * this node's id.
     *
     * @throws WaystationException if the settings are invalid or this process is a duplicate
     */
    @Activate
    public TransportComponent(
            Settings settings, @Reference NodeControl process, @Reference Machine machine) {
        NodeId self = new NodeId(settings.node_id());
        Path data = Path.of(settings.data_folder());
        boolean isStandalone = settings.cluster_nodes().length == 0;
        this.process = process;
        secrets =
                isStandalone
                        ? SecretStore.inMemory(settings.cluster_secret())
                        : SecretStore.load(data, settings.cluster_secret());
        ThreadEnvironment environment =
                new ThreadEnvironment((name, e) -> LOG.error("A task of {} failed", name, e));
        NodeClock local = new LocalClock(machine);
        tls = new TlsService(TlsSetups.of(settings), InstantSource.system());
        features =
                new NodeFeatures(
                        self, data, isStandalone, environment, membershipFile(data), alarms);
        generations = new Generations(settings.node_generation(), data.resolve(Generations.FILE));
        admission = new Admission(self, features::confirmedId, generations, alarms);
        if (isStandalone) {
            Generations.discard(data.resolve(Generations.FILE));
            transport = new StandaloneTransport(self);
            clock = local;
        } else {
            transport =
                    connect(
                            settings,
                            features,
                            secrets,
                            new PeerChecks(features.peers(), tls.peers(), admission));
            clock = ClusterClock.start(local, transport, environment, alarms);
            features.start(transport);
        }
        tls.start(transport, features);
        if (features.isRejoining()) {
            reportRejoining();
        }
        if (transport instanceof TcpTransport tcp) {
            requireUnique(tcp, process::stopAsDuplicate);
        }
    }

    private record LocalClock(Machine machine) implements NodeClock {
        @Override
        public long wallMs() {
            return machine.wallMs();
        }

        @Override
        public long monotonicNs() {
            return machine.monotonicNs();
        }
    }

    /**
     * Returns the path of the membership record, the file that stores the cluster id and peers
     * outside the data directory. It is in the {@code etc} directory, or in that directory's parent
     * if {@code etc} is not writable.
     */
    private static Path membershipFile(Path data) {
        Path etc = data.resolveSibling("etc");
        return Files.isWritable(etc) ? etc.resolve(MEMBERSHIP) : etc.resolveSibling(MEMBERSHIP);
    }

    private static TcpTransport connect(
            Settings settings, NodeFeatures features, SecretStore secrets, PeerChecks checks) {
        ClusterNodes nodes =
                ClusterNodes.parse(
                        new NodeId(settings.node_id()),
                        Path.of(settings.data_folder()).resolve("cluster-nodes"),
                        settings.cluster_nodes());
        nodes.addRecorded(features.recordedPeers());
        TcpTransport tcp =
                TcpTransport.start(
                        nodes,
                        new InetSocketAddress(settings.bind_address(), settings.transport_port()),
                        secrets,
                        TcpTransport.IDLE_TIMEOUT_MS,
                        checks);
        if (features.isConversionDue()) {
            tcp.probePeers();
            try {
                features.convert();
            } catch (WaystationException e) {
                tcp.close();
                throw e;
            }
        }
        return tcp;
    }

    /**
     * Fails if another process runs under this node's id. Every service that clients or peers can
     * observe depends on this component, so none starts before the check.
     */
    private void requireUnique(TcpTransport tcp, Consumer<String> stop) {
        tcp.probePeers();
        String reason = admission.duplicate().getNow("");
        if (!reason.isEmpty()) {
            stop.accept(reason);
            close();
            throw new WaystationException(WaystationException.Category.FATAL, reason);
        }
        var _ = admission.duplicate().thenAcceptAsync(stop);
    }

    @Override
    public NodeClock clock() {
        return clock;
    }

    @Override
    public void followController(String clusterId) {
        features.follow(clusterId);
        if (!features.isRejoining()) {
            alarms.clear(REJOINING, self().value());
            process.reportProblem("");
        }
    }

    private void reportRejoining() {
        List<NodeId> peers = nodes().stream().filter(node -> !node.equals(self())).toList();
        String text =
                "Node %s has no data and waits for its cluster%s. Start the other nodes. If most of them are lost, run 'waystation cluster recover' on a node that has data, or restore a backup."
                        .formatted(self(), peers.isEmpty() ? "" : " " + peers);
        alarms.raise(new ReplicaAlarm(REJOINING, self().value(), 0, text));
        process.reportProblem(text);
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return Stream.of(
                        alarms.list(),
                        tls.alarms(),
                        secrets.alarms(),
                        new ProvidedSecret(System.getenv()).alarms(secrets.state()))
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public boolean hasRefusedCluster(ClusterId other) {
        return admission.hasRefusedCluster(other);
    }

    @Override
    public int generation(NodeId node) {
        return generations.of(node);
    }

    @Override
    public Optional<ClusterSecret> secret() {
        return transport.secret();
    }

    @Override
    public List<String> acceptedSecrets() {
        return secrets.state().accepted();
    }

    @Override
    public NodeTls tls() {
        return tls;
    }

    @Override
    public ClusterFeatures features() {
        return features;
    }

    @Override
    public UpgradeStatus status(Set<NodeId> ignored) {
        return features.status(ignored);
    }

    @Override
    public UpgradeStatus finalizeUpgrade(Set<NodeId> ignored) {
        return features.finalizeUpgrade(ignored);
    }

    @Override
    public NodeId self() {
        return transport.self();
    }

    @Override
    public Set<NodeId> nodes() {
        return transport.nodes();
    }

    @Override
    public boolean isConnected(NodeId node) {
        return transport.isConnected(node);
    }

    @Override
    public String address(NodeId node) {
        return transport.address(node);
    }

    @Override
    public NodeChannel open(String name, ChannelListener listener) {
        return transport.open(name, listener);
    }

    @Override
    public NodeChannel openConfidential(String name, ChannelListener listener) {
        return transport.openConfidential(name, listener);
    }

    @Override
    public void forget(Set<NodeId> removed) {
        if (transport instanceof TcpTransport tcp) {
            tcp.forget(removed);
        }
    }

    @Override
    public int failureDetectionMs() {
        return transport.failureDetectionMs();
    }

    @Override
    public void setFailureDetectionMs(int timeMs) {
        if (transport instanceof TcpTransport tcp) {
            tcp.setFailureDetectionMs(timeMs);
        }
    }

    @Override
    public void suspendChannels(Predicate<String> names) {
        if (transport instanceof TcpTransport tcp) {
            tcp.suspendChannels(names);
        }
    }

    @Deactivate
    public void close() {
        if (clock instanceof ClusterClock shared) {
            shared.close();
        }
        tls.close();
        features.close();
        if (transport instanceof TcpTransport tcp) {
            tcp.close();
        }
    }
}
