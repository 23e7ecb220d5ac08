package io.waystation.management.cluster;

import io.waystation.controller.Configuration;
import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.cluster.config.NetworkTable;
import io.waystation.management.cluster.config.NodeNetworks;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Lists zones and assigns client networks to them on behalf of one operator. Thread-safe. */
public final class Zones {

    public static final Action CHANGE_NETWORKS =
            Action.of("CHANGE_NETWORKS", Role.OPERATOR).previewedBy(Role.VIEWER);

    private final ActionContext context;
    private final Nodes members;
    private final ClusterConfiguration configuration;
    private final NodeNetworks networks;

    public Zones(
            ActionContext context,
            Nodes members,
            ClusterConfiguration configuration,
            NodeNetworks networks) {
        this.context = context;
        this.members = members;
        this.configuration = configuration;
        this.networks = networks;
    }

    /**
     * Returns the zones that have nodes or client networks, as known to this node, sorted by name.
     */
    @Endpoint(
            route = "GET /zones",
            action = "SEE_NODES",
            summary = "Lists the zones with their nodes and client networks")
    public List<Zone> list() {
        List<Node> nodes = members.list();
        Map<String, List<String>> zones = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        nodes.forEach(node -> zones.put(node.zone(), List.of()));
        zones.putAll(networks.table().zones());
        return zones.entrySet().stream()
                .map(zone -> zone(zone.getKey(), nodes, zone.getValue()))
                .toList();
    }

    private static Zone zone(String name, List<Node> nodes, List<String> networks) {
        List<Node> inZone =
                nodes.stream().filter(node -> node.zone().equalsIgnoreCase(name)).toList();
        return new Zone(
                name,
                inZone.stream().map(Node::id).toList(),
                inZone.stream().flatMap(node -> node.mastered().stream()).toList(),
                networks);
    }

    /**
     * Previews assigning client networks to a zone.
     *
     * @param networks the networks, as {@code address/bits}; they are removed from the zones that
     *     have them now
     * @return the new networks of each zone that would change
     * @throws ManagementException INVALID if a network is malformed
     */
    @Endpoint(
            route = "GET /zones/{name}/networks",
            action = "CHANGE_NETWORKS",
            summary = "Previews assigning client networks to a zone")
    public Map<String, List<String>> previewNetworks(String zone, List<String> networks) {
        return context.preview(
                CHANGE_NETWORKS, () -> changes(configuration.view(), zone, networks));
    }

    /**
     * Assigns client networks to a zone. A client with an address in one of these networks belongs
     * to the zone, unless it declares another zone. The change applies on this node immediately and
     * on other nodes within seconds.
     *
     * @param desired the networks, as in {@link #previewNetworks}
     * @throws ManagementException INVALID if a network is malformed, CONFLICT if the configuration
     *     document was changed concurrently, FAILED if the controller has no leader
     */
    public void changeNetworks(String zone, List<String> desired) {
        List<String> previous =
                networks.table().zones().getOrDefault(ClientZones.canonical(zone), List.of());
        context.change(
                CHANGE_NETWORKS,
                new Change(zone, String.join(", ", previous), String.join(", ", desired)),
                () -> {
                    ControllerView view = configuration.view();
                    Map<String, Optional<String>> values = new TreeMap<>();
                    changes(view, zone, desired)
                            .forEach((name, list) ->
                                    values.put(
                                            Configuration.networksKey(name),
                                            Optional.of(Configuration.networksValue(list))));
                    configuration.changeFor(view, values);
                    networks.refreshIfPossible();
                });
    }

    private Map<String, List<String>> changes(
            ControllerView view, String zone, List<String> desired) {
        Map<String, List<String>> changes =
                networks.table(view.state().configuration()).changes(zone, desired);
        try {
            ZoneNetworks _ = new NetworkTable(changes).networks();
        } catch (WaystationException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e);
        }
        changes.forEach((name, list) ->
                ClusterConfiguration.check(
                        view, Configuration.networksKey(name), Configuration.networksValue(list)));
        return changes;
    }
}
