package io.waystation.management.cluster;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerView;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.config.ClusterConfiguration;
import io.waystation.management.config.NetworkTable;
import io.waystation.management.config.NodeNetworks;
import io.waystation.spi.WaystationException;
import io.waystation.spi.route.ClientZones;
import io.waystation.spi.route.ZoneNetworks;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Zones of the cluster, for one operator. Any thread. */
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

    /** By name: those in which nodes stand, and those in which clients do, as this node knows. */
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
        List<Node> there =
                nodes.stream().filter(node -> node.zone().equalsIgnoreCase(name)).toList();
        return new Zone(
                name,
                there.stream().map(Node::id).toList(),
                there.stream().flatMap(node -> node.mastered().stream()).toList(),
                networks);
    }

    /**
     * What it would mean that clients from these networks belong to a zone.
     *
     * @param wanted {@code address/bits} each; the zones that have them now lose them
     * @return the networks of the zones that would have others than now, by zone
     * @throws ManagementException INVALID when one of them is something else
     */
    public Map<String, List<String>> previewNetworks(String zone, List<String> wanted) {
        return context.preview(CHANGE_NETWORKS, () -> changes(configuration.view(), zone, wanted));
    }

    /**
     * Has clients from these networks belong to a zone, unless they declare another. This node goes
     * by it at once, others do within seconds.
     *
     * @param wanted as of {@link #previewNetworks}
     * @throws ManagementException INVALID when one of them is something else, CONFLICT when the
     *     configuration document was changed meanwhile, FAILED when no voter leads
     */
    public void changeNetworks(String zone, List<String> wanted) {
        List<String> had =
                networks.table().zones().getOrDefault(ClientZones.canonical(zone), List.of());
        context.change(
                CHANGE_NETWORKS,
                new Change(zone, String.join(", ", had), String.join(", ", wanted)),
                () -> {
                    ControllerView view = configuration.view();
                    Map<String, Optional<String>> values = new TreeMap<>();
                    changes(view, zone, wanted)
                            .forEach(
                                    (name, list) ->
                                            values.put(
                                                    Configuration.networksKey(name),
                                                    Optional.of(
                                                            Configuration.networksValue(list))));
                    configuration.changeFor(view, values);
                    networks.refreshIfPossible();
                });
    }

    private Map<String, List<String>> changes(
            ControllerView view, String zone, List<String> wanted) {
        Map<String, List<String>> changes =
                networks.table(view.state().configuration()).changes(zone, wanted);
        try {
            ZoneNetworks unused = new NetworkTable(changes).networks();
        } catch (WaystationException e) {
            throw new ManagementException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
        changes.forEach(
                (name, list) ->
                        ClusterConfiguration.check(
                                view,
                                Configuration.networksKey(name),
                                Configuration.networksValue(list)));
        return changes;
    }
}
