package io.waystation.management.recovery.transfer;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.waystation.controller.ControllerState;
import io.waystation.internal.settings.Owner;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.Dynamic;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.rules.NodeRules;
import io.waystation.management.cluster.settings.GroupDefaults;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.rpc.TokenCipher;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Collects the {@link ClusterState} for a backup from all nodes. Thread-safe; calls block. */
public final class StateCapture {
    private static final Logger LOG = LoggerFactory.getLogger(StateCapture.class);

    /** Returns a node's {@link ClusterState.Member}, encrypted because it holds a private key. */
    private static final NodeCall<Request, TokenCipher.Sealed> DESCRIBE =
            new NodeCall<>(
                    "backup.describeNode",
                    Request.class,
                    TokenCipher.Sealed.class,
                    Duration.ofSeconds(10));

    record Request(String publicKey) {}

    private final NodeTransport transport;
    private final ClusterTopology topology;
    private final SiteConfigurations sites;
    private final NodeCalls calls;
    private final LocalSettings settings;
    private final Dynamic<NodeRules> rules;
    private final Path data;

    /** Creates the service, and starts responding to the other nodes. */
    public StateCapture(
            NodeTransport transport,
            ClusterTopology topology,
            SiteConfigurations sites,
            NodeCalls calls,
            LocalSettings settings,
            Dynamic<NodeRules> rules,
            Path data) {
        this.rules = rules;
        this.transport = transport;
        this.topology = topology;
        this.sites = sites;
        this.calls = calls;
        this.settings = settings;
        this.data = data;
        calls.serve(
                DESCRIBE,
                request ->
                        TokenCipher.seal(
                                LENIENT.valueToTree(describeSelf()).toString(),
                                request.publicKey()));
    }

    /**
     * Returns the cluster's state.
     *
     * @param controller the controller's state; if empty, this node's copy of the topology is used
     */
    public ClusterState capture(Optional<ControllerState> controller) {
        Topology known = controller.map(ControllerState::topology).orElseGet(topology::current);
        List<ClusterState.Member> nodes = new ArrayList<>(List.of(describeSelf()));
        known.nodes().values().stream()
                .filter(node -> !node.id().equals(transport.self()))
                .forEach(node -> nodes.add(describe(node)));
        return new ClusterState(
                ClusterState.VERSION,
                transport.features().clusterId().map(ClusterId::value).orElse(""),
                nodes,
                known.groups().values().stream()
                        .map(group ->
                                new ClusterState.Group(
                                        group.name().value(),
                                        names(group.members()),
                                        group.portOffset()))
                        .toList(),
                known.deletedGroups().stream().map(GroupName::value).toList(),
                Objects.toString(known.jmsHome(), ""),
                controller.map(state -> names(state.voters().nodes())).orElse(List.of()),
                transport.tls().admin().exportState(),
                Optional.of(sites.current())
                        .filter(SiteConfiguration::isPaired)
                        .map(SiteConfiguration::settings)
                        .orElse(Map.of()));
    }

    private static List<String> names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }

    private ClusterState.Member describeSelf() {
        try {
            return member(topology.self(), groupDefaults(), NodeFiles.read(data));
        } catch (IOException | IllegalArgumentException e) {
            throw Reason.FAILED
                    .because(
                            "NODE_STATE_UNREADABLE",
                            "Cannot read the settings or certificates of node {0}: {1}",
                            transport.self(),
                            Text.of(e))
                    .causedBy(e);
        }
    }

    /** Omits what the logs hold, because a restore must not override that with a file's value. */
    private Map<String, String> groupDefaults() {
        Map<String, String> defaults = GroupDefaults.of(settings.read());
        if (rules.find().filter(NodeRules::areStored).isPresent()) {
            defaults.keySet().removeIf(option -> SettingsCatalog.ownerOf(option) == Owner.DATA);
        }
        return defaults;
    }

    private ClusterState.Member describe(NodeInfo node) {
        try {
            TokenCipher cipher = new TokenCipher();
            TokenCipher.Sealed sealed =
                    calls.call(node.id().value(), DESCRIBE, new Request(cipher.publicKey()));
            return LENIENT.readValue(cipher.open(sealed), ClusterState.Member.class);
        } catch (ManagementException | JsonProcessingException e) {
            // A backup must succeed while a node is down. A restore's preview lists the
            // certificates that it has.
            LOG.info(
                    "The backup omits the console certificate of node {}: {}",
                    node.id(),
                    e instanceof ManagementException ? e.getMessage() : "its response is invalid");
            return member(node, Map.of(), Map.of());
        }
    }

    private static ClusterState.Member member(
            NodeInfo node, Map<String, String> defaults, Map<String, String> files) {
        return new ClusterState.Member(
                node.id().value(),
                node.zone(),
                node.roles(),
                node.endpoints().host(),
                defaults,
                files);
    }
}
