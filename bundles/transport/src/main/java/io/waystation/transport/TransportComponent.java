package io.waystation.transport;

import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterUpgrade;
import io.waystation.spi.cluster.UpgradeStatus;
import io.waystation.spi.env.ThreadEnvironment;
import io.waystation.spi.tls.NodeTls;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;
import io.waystation.spi.transport.PeerDirectory;
import io.waystation.transport.features.NodeFeatures;
import io.waystation.transport.tls.TlsService;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Set;

/** Provides this node's transport, and the feature level that is negotiated over it. */
@Component(
        immediate = true,
        configurationPid = {"io.waystation.node", "io.waystation.transport"},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class TransportComponent implements NodeTransport, PeerDirectory, ClusterUpgrade {

    private static final Logger LOG = LoggerFactory.getLogger(TransportComponent.class);

    /** Of the node; DS turns {@code _} into {@code .}. */
    public @interface Settings {
        String node_id();

        String bind_address();

        int transport_port();

        String[] cluster_nodes();

        String cluster_secret();

        /** Absolute path of the node's data. */
        String data_folder();

        String advertised_address();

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
    private final TlsService tls;

    @Activate
    public TransportComponent(Settings settings) {
        NodeId self = new NodeId(settings.node_id());
        boolean isStandalone = settings.cluster_nodes().length == 0;
        tls = new TlsService(TlsSetups.of(settings), InstantSource.system());
        features =
                new NodeFeatures(
                        self,
                        Path.of(settings.data_folder()),
                        isStandalone,
                        new ThreadEnvironment(
                                (name, e) -> LOG.error("A task of {} failed", name, e)));
        transport =
                isStandalone
                        ? new AloneTransport(self)
                        : TcpTransport.start(
                                ClusterNodes.parse(
                                        self,
                                        Path.of(settings.data_folder()).resolve("cluster-nodes"),
                                        settings.cluster_nodes()),
                                new InetSocketAddress(
                                        settings.bind_address(), settings.transport_port()),
                                settings.cluster_secret(),
                                TcpTransport.SILENCE_MS_MAX,
                                features.peers(),
                                tls.peers());
        if (!isStandalone) {
            features.start(transport);
        }
        tls.start(transport, features);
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
    public String address(NodeId node) {
        return transport.address(node);
    }

    @Override
    public NodeChannel open(String name, ChannelListener listener) {
        return transport.open(name, listener);
    }

    @Override
    public void forget(Set<NodeId> removed) {
        if (transport instanceof TcpTransport tcp) {
            tcp.forget(removed);
        }
    }

    @Deactivate
    public void close() {
        tls.close();
        features.close();
        if (transport instanceof TcpTransport tcp) {
            tcp.close();
        }
    }
}
