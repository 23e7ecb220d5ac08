package io.waystation.management.core.connect;

import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.management.Dynamic;
import io.waystation.spi.GroupName;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds this site's replicas of the groups that it mirrors or used to mirror. The name servers do
 * not list them, because they refuse clients. Thread-safe; does not block.
 */
public record MirrorReplicas(SiteConfigurations sites, Dynamic<DisasterRecovery> recovery) {
    /**
     * Returns the addresses of the running replicas of each such group.
     *
     * @param routed the groups that the name servers list
     */
    Map<String, List<String>> addresses(ControllerView view, Set<String> routed) {
        Map<String, List<String>> addresses = new TreeMap<>();
        SiteConfiguration configuration = sites.current();
        if (!configuration.site().isEmpty()) {
            view.state().groups().keySet().stream()
                    .filter(group -> !configuration.links(group) && !routed.contains(group.value()))
                    .forEach(group -> addresses.put(group.value(), of(group, view)));
            mirrored().forEach(group -> addresses.put(group.value(), of(group, view)));
        }
        return addresses;
    }

    /** Returns the groups whose mirror this site is. */
    List<GroupName> mirrored() {
        String site = sites.current().site();
        return recovery.find().map(DisasterRecovery::lastStatus).orElse(List.of()).stream()
                .filter(link -> !site.isEmpty() && link.mirror().equals(site))
                .map(link -> link.group())
                .toList();
    }

    private static List<String> of(GroupName name, ControllerView view) {
        Topology topology = view.state().topology();
        GroupDefinition group = topology.groups().get(name);
        if (group == null) {
            return List.of();
        }
        return view.replicas().stream()
                .filter(replica -> replica.group().equals(name))
                .map(replica -> topology.nodes().get(replica.node()))
                .filter(Objects::nonNull)
                .filter(node -> node.brokerPort(group.portOffset()) != 0)
                .map(node -> address(node, group))
                .toList();
    }

    private static String address(NodeInfo node, GroupDefinition group) {
        String host = node.endpoints().host();
        boolean needsBrackets = host.contains(":") && !host.startsWith("[");
        return (needsBrackets ? "[" + host + "]" : host)
                + ":"
                + node.brokerPort(group.portOffset());
    }
}
