package io.waystation.management.lifecycle.balancer;

import io.waystation.controller.ControllerState;
import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.ActionContext;
import io.waystation.management.Default;
import io.waystation.management.Dynamic;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.plugin.Plugins;
import io.waystation.management.cluster.settings.NodeSettings;
import io.waystation.management.cluster.settings.NodeSettingsReport;
import io.waystation.management.cluster.settings.NodeSettingsReport.NodeStatus;
import io.waystation.management.cluster.settings.SettingState.Value;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.proxy.TrustedProxies;
import io.waystation.management.core.state.Controller;
import io.waystation.management.lifecycle.balancer.BalancerLayout.OtherSite;
import io.waystation.management.lifecycle.balancer.BalancerPlan.Listener;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;
import io.waystation.wire.net.Addresses;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes the cluster's load balancer on behalf of one user. Thread-safe; calls block. */
public final class LoadBalancer {
    private final ActionContext context;
    private final NodeSettings settings;
    private final Plugins plugins;
    private final Cluster cluster;
    private final Controller controller;
    private final SiteConfigurations sites;
    private final Dynamic<DisasterRecovery> recovery;

    LoadBalancer(
            ActionContext context,
            NodeSettings settings,
            Plugins plugins,
            Cluster cluster,
            Controller controller,
            SiteConfigurations sites,
            Dynamic<DisasterRecovery> recovery) {
        this.context = context;
        this.settings = settings;
        this.plugins = plugins;
        this.cluster = cluster;
        this.controller = controller;
        this.sites = sites;
        this.recovery = recovery;
    }

    /**
     * Returns the listeners and HAProxy's configuration.
     *
     * @param bind the IP address on which HAProxy listens; empty for all IPv4 addresses
     * @param proxyProtocol whether the balancer tells the nodes each client's address
     * @throws ManagementException INVALID for another {@code bind}; CONFLICT on a standalone node,
     *     or if two listeners need one port; FAILED while the controller has no leader
     */
    @Endpoint(
            route = "GET /cluster/load-balancer",
            action = "SEE_NODES",
            summary =
                    "Returns the listeners that a load balancer needs, and HAProxy's configuration")
    public BalancerPlan plan(@Default("") String bind, @Default("false") boolean proxyProtocol) {
        return context.read(Nodes.SEE_NODES, () -> compute(ipAddress(bind.strip()), proxyProtocol));
    }

    private static String ipAddress(String text) {
        return text.isEmpty()
                ? ""
                : TrustedProxies.address(text)
                        .map(InetAddress::getHostAddress)
                        .orElseThrow(() ->
                                Reason.INVALID
                                        .because(
                                                "BALANCER_BIND",
                                                "The listening address must be an IP"
                                                        + " address without a port, or empty")
                                        .at("bind"));
    }

    private BalancerPlan compute(String bind, boolean proxyProtocol) {
        ControllerState state =
                controller
                        .view()
                        .map(ControllerView::state)
                        .filter(each -> !each.topology().isEmpty())
                        .orElseThrow(() ->
                                Reason.CONFLICT.because(
                                        "BALANCER_NEEDS_CLUSTER",
                                        "A published address needs a cluster whose nodes"
                                                + " have registered. Set up a cluster, or"
                                                + " finalize its upgrade"));
        Map<GroupName, PublishedAddress> published = new TreeMap<>();
        state.groups()
                .forEach(
                        (name, group) -> published.put(name, PublishedAddress.of(group.options())));
        NodeSettingsReport nodes = settings.read(List.of());
        BalancerLayout layout =
                new BalancerLayout(
                        state.topology(),
                        published,
                        advertisedPorts(nodes),
                        plugins.ports(),
                        otherSite(published.keySet()));
        List<Listener> listeners = layout.listeners();
        List<Text> notes = notes(layout, nodes, proxyProtocol);
        HaProxyFile file =
                new HaProxyFile(bind, proxyProtocol, state.configuration().failureDetectionMs());
        return new BalancerPlan(listeners, notes, file.write(listeners, notes));
    }

    private static Map<String, Integer> advertisedPorts(NodeSettingsReport nodes) {
        return nodes.settings().stream()
                .filter(setting -> setting.declaration().key().equals("broker.advertisedPort"))
                .flatMap(setting -> setting.values().stream())
                .filter(value -> !value.effective().isEmpty())
                .collect(
                        Collectors.toMap(
                                Value::node, value -> Integer.parseInt(value.effective())));
    }

    private OtherSite otherSite(Set<GroupName> groups) {
        SiteConfiguration site = sites.current();
        Optional<String> other =
                site.sites().keySet().stream()
                        .filter(name -> !name.equals(site.site()))
                        .findFirst();
        if (other.isEmpty()) {
            return OtherSite.NONE;
        }
        Optional<DisasterRecovery> link = recovery.find();
        Map<GroupName, List<String>> replicas = new TreeMap<>();
        for (GroupName group : groups) {
            if (site.links(group)) {
                replicas.put(
                        group,
                        link.map(each -> each.clientAddresses(group, other.get()))
                                .orElse(List.of()));
            }
        }
        List<String> hosts =
                site.sites().getOrDefault(other.get(), List.of()).stream()
                        .map(address -> Addresses.parse(address).getHostString())
                        .toList();
        return new OtherSite(hosts, replicas);
    }

    private List<Text> notes(
            BalancerLayout layout, NodeSettingsReport nodes, boolean proxyProtocol) {
        List<Text> notes = new ArrayList<>();
        notes.add(
                Text.of(
                        "BALANCER_REQUIREMENTS",
                        "The balancer must pass TCP through, check each target on its own port, and"
                                + " close the connections to a target that fails its check."));
        List<GroupName> unpublished =
                layout.published().keySet().stream()
                        .filter(group ->
                                PublishedAddress.NONE.equals(layout.published().get(group)))
                        .toList();
        if (!unpublished.isEmpty()) {
            notes.add(
                    Text.of(
                            "BALANCER_UNPUBLISHED",
                            "Once the balancer runs, set the group option publishedAddress of {0}"
                                    + " to its host and the listener's port.",
                            unpublished));
        }
        if (cluster.tls().isEnabled()) {
            notes.add(
                    Text.of(
                            "BALANCER_TLS",
                            "TLS ends at the nodes, so their certificates must name the balancer's"
                                    + " host. Add it to tls.hosts."));
        }
        if (proxyProtocol) {
            notes.add(
                    Text.of(
                            "BALANCER_PROXY",
                            "Add the addresses from which the balancer connects to the setting"
                                    + " TRUSTED_PROXIES."));
        }
        if (!layout.otherSite().hosts().isEmpty()) {
            notes.add(
                    Text.of(
                            "BALANCER_OTHER_SITE",
                            "Set the published addresses at both sites. Check the other site's"
                                + " ports: only those of its running replicas are known here."));
        }
        List<String> silent =
                nodes.nodes().stream()
                        .filter(node -> !node.problem().isEmpty())
                        .map(NodeStatus::node)
                        .toList();
        if (!silent.isEmpty()) {
            notes.add(
                    Text.of(
                            "BALANCER_NODES_UNKNOWN",
                            "The settings of {0} are unknown, so check the ports of these nodes.",
                            silent));
        }
        if (!layout.omittedGroups().isEmpty()) {
            notes.add(
                    Text.of(
                            "BALANCER_NO_PORT",
                            "There is no listener for {0}, because no node has a fixed"
                                    + " broker.port.",
                            layout.omittedGroups()));
        }
        return notes;
    }
}
