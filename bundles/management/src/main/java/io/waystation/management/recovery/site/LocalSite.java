package io.waystation.management.recovery.site;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.site.SiteMessenger;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.TlsAdmin;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.Topology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.Change;
import io.waystation.management.Dynamic;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.rules.NodeRules;
import io.waystation.management.cluster.rules.SiteRules;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalConsole;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.recovery.transfer.MirroredSections;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This node's access to its own site: the stored configuration, the nodes and the groups. Services
 * are looked up on each use, because the link plugin can come and go. Thread-safe; methods block
 * and throw {@link ManagementException}.
 *
 * @param data this node's data directory
 * @param audit records a change that was adopted from the other site
 */
public record LocalSite(
        Parts parts, NodeCalls calls, KeyValueCache shared, Path data, Consumer<Change> audit) {
    private static final NodeCall<Long, NodeState> NODE_STATE =
            new NodeCall<>("dr.nodeState", Long.class, NodeState.class, Duration.ofSeconds(4))
                    .readOnly();

    private static final int ATTEMPTS_MAX = 10;
    private static final int ISSUERS_CHARS_MAX = 16_000;
    private static final int KEY_DAYS = 3_650;

    /**
     * A node's link address, and the revision of the site configuration that it has applied.
     *
     * @param console the URL of its console; null if it has none
     */
    record NodeState(
            String address, long revision, List<Text> problems, @Nullable String console) {}

    /** Lets the other nodes of this site ask for this node's state, and make it catch up. */
    public static void serve(
            NodeCalls calls,
            SiteConfigurations configurations,
            String address,
            LocalConsole console) {
        calls.serve(
                NODE_STATE,
                wanted -> {
                    if (configurations.status().appliedRevision() < wanted) {
                        var _ = translate(configurations::refresh);
                    }
                    SiteConfigurations.Status status = configurations.status();
                    return new NodeState(
                            address,
                            status.appliedRevision(),
                            status.problems(),
                            console.url().orElse(null));
                });
    }

    /**
     * Makes this node trust the other site's brokers, to which the name servers direct its console
     * and its forwarded sends.
     */
    public static void trustOtherSite(TlsAdmin tls, SiteConfiguration configuration) {
        tls.trustOtherSite(new SiteLedger(configuration).issuers());
    }

    /** Returns the state that is in force on this node, without asking the controller. */
    SiteLedger ledger() {
        return new SiteLedger(configurations().current());
    }

    SiteLedger refresh() {
        return new SiteLedger(translate(configurations()::refresh));
    }

    /** Returns the sections that this site shares in the given pairing. */
    MirroredSections sections(SiteLedger ledger) {
        return new MirroredSections(
                Optional.of(parts.controller).filter(_ -> !topology().isEmpty()),
                ledger::configuration,
                this::sharesBridges);
    }

    /**
     * Returns whether the JMS bridges follow between the sites. Their state must follow too, or
     * each site would run them. Does not block.
     */
    public boolean sharesBridges(SiteConfiguration configuration) {
        return !possibleJmsHomes().isEmpty()
                && possibleJmsHomes().stream().map(GroupName::new).allMatch(configuration::links);
    }

    /** Returns the JMS home group, or all groups of a standalone node, which records none. */
    List<String> possibleJmsHomes() {
        GroupName home = topology().jmsHome();
        return home == null ? groups() : List.of(home.value());
    }

    /** Returns the site's configuration in force on this node. Does not block. */
    public SiteConfiguration configuration() {
        return configurations().current();
    }

    /** Stores the answer to one of the {@link SiteConfiguration#upgradeChoices} at both sites. */
    public void choose(String key, String value) {
        SiteExchange exchange = new SiteExchange(this);
        ManagementException.requireNone(exchange.exchange().outdatedRelease().stream().toList());
        SiteLedger _ = update(site -> site.stamp(Map.of(key, value), System.currentTimeMillis()));
        // The exchange also makes this site's nodes apply the value before the default changes.
        SiteExchange.View unusedView = exchange.exchange();
    }

    boolean acceptsFailoverLoss(SiteConfiguration configuration) {
        return configuration.acceptsFailoverLoss(shared.features());
    }

    boolean isChangeable() {
        return configurations().status().isChangeable();
    }

    /** Changes the site's state. The function is called again after a concurrent change. */
    SiteLedger update(UnaryOperator<SiteLedger> change) {
        for (int attempt = 1; ; attempt++) {
            SiteLedger seen = refresh();
            SiteLedger next = translate(() -> change.apply(seen));
            if (next.equals(seen)) {
                return seen;
            }
            try {
                return new SiteLedger(
                        translate(() -> configurations().replace(next.configuration())));
            } catch (ManagementException e) {
                if (e.reason() != Reason.FAILED || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Like {@link #update}, but spares the controller a request if there is nothing to change. */
    SiteLedger updateIfNeeded(UnaryOperator<SiteLedger> change) {
        SiteLedger cached = ledger();
        return translate(() -> change.apply(cached)).equals(cached) ? cached : update(change);
    }

    /** Adopts the other site's changes, and audits those that alter a setting or the key. */
    SiteLedger merge(SiteReport other) {
        SiteRules rules = other.dataSettings();
        if (rules != null) {
            parts.rules.find().ifPresent(own -> own.fromOtherSite(rules));
        }
        SiteConfiguration before = ledger().configuration();
        SiteLedger merged =
                updateIfNeeded(own ->
                        own.configuration().isPaired()
                                        && own.configuration().pairingId().equals(other.pairingId())
                                ? own.merge(other)
                                : own);
        SiteConfiguration after = merged.configuration();
        List<String> changes = new ArrayList<>();
        SiteConfiguration.KEYS.stream()
                .filter(key -> !before.text(key).equals(after.text(key)))
                .forEach(key -> changes.add(key + "=" + after.text(key)));
        if (!before.keys().identityPem().equals(after.keys().identityPem())) {
            changes.add("new key");
        }
        if (!changes.isEmpty()) {
            audit.accept(new Change("site " + other.site(), "", String.join(" ", changes)));
        }
        return merged;
    }

    /** Reports the given state, and asks each node whether it has applied it. */
    SiteReport report(SiteLedger ledger) {
        SiteConfiguration configuration = ledger.configuration();
        Map<String, String> addresses = new TreeMap<>();
        Map<String, String> consoles = new TreeMap<>();
        List<String> lagging = new ArrayList<>();
        List<Text> problems = new ArrayList<>(ledger.groupProblems().values());
        for (String node : nodes()) {
            Optional<NodeState> state = state(node, configuration.revision());
            if (state.filter(each -> each.revision >= configuration.revision()).isEmpty()) {
                lagging.add(node);
            }
            state.ifPresent(each -> {
                addresses.put(node, each.address);
                if (each.console != null) {
                    consoles.put(node, each.console);
                }
                each.problems.forEach(text ->
                        problems.add(
                                Text.of(
                                        "SITE_NODE_PROBLEM",
                                        "Node {0} of site {1}: {2}",
                                        node,
                                        ledger.site(),
                                        text)));
            });
        }
        String issuers = issuers();
        if (issuers.length() > ISSUERS_CHARS_MAX) {
            issuers = "";
            problems.add(
                    Text.of(
                            "SITE_TOO_MANY_ISSUERS",
                            "The TLS certificates of site {0} have too many issuers to share with"
                                    + " the other site. Add the issuer's certificate to each node's"
                                    + " tls.certificate",
                            ledger.site()));
        }
        Topology topology = topology();
        return new SiteReport(
                configuration.pairingId(),
                ledger.site(),
                transport().features().clusterId().map(Object::toString).orElse(""),
                isChangeable(),
                topology.isEmpty(),
                ledger.change(),
                ledger.stamps(),
                configuration.settings(),
                addresses,
                lagging,
                groups(),
                Stream.concat(
                                topology.deletedGroups().stream()
                                        .filter(group -> !topology.groups().containsKey(group)),
                                topology.groups().keySet().stream().filter(topology::isDraining))
                        .map(GroupName::value)
                        .sorted()
                        .toList(),
                issuers,
                problems,
                consoles,
                parts.rules.find().map(NodeRules::forOtherSite).orElse(null),
                FeatureLevel.LATEST.number());
    }

    Optional<NodeState> state(String node, long revision) {
        try {
            return Optional.of(calls.call(node, NODE_STATE, revision));
        } catch (ManagementException unreachable) {
            return Optional.empty();
        }
    }

    /** Returns the ids of this site's nodes, whether or not they run. */
    SortedSet<String> nodes() {
        Topology topology = topology();
        return Stream.concat(transport().nodes().stream(), topology.nodes().keySet().stream())
                .filter(node -> !topology.removedNodes().contains(node))
                .map(NodeId::value)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether this node works for its site. During a partition, more than one may. */
    boolean isFirstReachableNode() {
        return nodes().stream()
                .filter(calls::isReachable)
                .findFirst()
                .equals(Optional.of(transport().self().value()));
    }

    List<String> groups() {
        Topology topology = topology();
        Stream<GroupName> names =
                topology.isEmpty()
                        ? parts.groups.find().stream()
                                .flatMap(all -> all.list().stream())
                                .map(group -> group.name())
                        : topology.groups().keySet().stream()
                                .filter(group -> !topology.isDraining(group));
        return names.map(GroupName::value).sorted().toList();
    }

    String issuers() {
        return transport().tls().admin().issuers();
    }

    String clusterName() {
        return parts.settings.read().getOrDefault("cluster.name", "");
    }

    Topology topology() {
        return parts.topology.current();
    }

    Optional<DisasterRecovery> link() {
        return parts.recovery.find();
    }

    List<DisasterRecovery.LinkState> links() {
        return link().map(DisasterRecovery::lastStatus).orElse(List.of());
    }

    /** Returns the nodes of a site, or the witness, as the link last polled them. */
    List<DisasterRecovery.SiteNode> linkNodes(String site) {
        return link().map(DisasterRecovery::nodes).orElse(List.of()).stream()
                .filter(node -> node.site().equals(site))
                .toList();
    }

    boolean reaches(String site) {
        return linkNodes(site).stream().anyMatch(DisasterRecovery.SiteNode::reachable);
    }

    SiteMessenger messenger() {
        return parts.messenger
                .find()
                .orElseThrow(() ->
                        Reason.INVALID.because(
                                "LINK_PLUGIN_STOPPED",
                                "The dr-link plugin does not run on this node. Start it on"
                                        + " all nodes"));
    }

    TlsIdentity newKey() {
        return translate(() ->
                new CertificateIssuer(data)
                        .selfSigned("dr-link-" + UUID.randomUUID(), List.of(), KEY_DAYS));
    }

    private SiteConfigurations configurations() {
        return parts.configurations;
    }

    private NodeTransport transport() {
        return parts.transport;
    }

    /** Runs work, and turns a refusal into INVALID and any other failure into FAILED. */
    static <T> T translate(Supplier<T> work) {
        try {
            return work.get();
        } catch (WaystationException e) {
            throw new ManagementException(
                    e.category() == WaystationException.Category.ERROR
                            ? Reason.INVALID
                            : Reason.FAILED,
                    Text.of(e),
                    e);
        }
    }

    /** The node's services from which the site is observed and changed. */
    record Parts(
            NodeTransport transport,
            ClusterTopology topology,
            SiteConfigurations configurations,
            Controller controller,
            LocalSettings settings,
            LocalConsole console,
            Dynamic<NodeRules> rules,
            Dynamic<SiteGroups> groups,
            Dynamic<DisasterRecovery> recovery,
            Dynamic<SiteMessenger> messenger) {}
}
