package io.waystation.drill.cluster;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Generates the node settings for two local sites with a disaster recovery (DR) link. Each site is
 * a separate cluster.
 */
record LinkedSettings(ClusterFile cluster) {
    /** Returns the text of a node's {@code etc/waystation.properties}. */
    String of(ClusterNode node) {
        ClusterPlan plan = cluster.plan();
        SharedLinkKey key = SharedLinkKey.in(Path.of(".."));
        Map<String, String> settings = new HashMap<>();
        settings.put("dr.port", Integer.toString(port(node)));
        settings.put("dr.tls.keystore", key.keyStore().toString());
        settings.put("dr.tls.passwordFile", key.passwordFile().toString());
        if (node.isWitness()) {
            settings.put("dr.site", "witness");
            settings.put("node.roles", "nameserver");
            Optional.ofNullable(plan.settings().get("dr.leaseMs"))
                    .ifPresent(leaseMs -> settings.put("dr.leaseMs", leaseMs));
            return inSite(node, new ClusterPlan(1, 1, ClusterPlan.SINGLE, settings));
        }
        settings.put("dr.site", node.site());
        settings.put("node.zone", node.site());
        settings.put("dr.primary", plan.sites().names().getFirst());
        settings.put(
                "dr.nodes",
                cluster.nodes().stream()
                        .filter(each -> !each.isWitness())
                        .map(each -> each.site() + "@" + address(each))
                        .collect(Collectors.joining(",")));
        cluster.nodes().stream()
                .filter(ClusterNode::isWitness)
                .forEach(witness -> settings.put("dr.witness", address(witness)));
        settings.putAll(plan.settings());
        return inSite(
                node, new ClusterPlan(plan.nodes(), plan.groups(), plan.strategy(), settings));
    }

    private String inSite(ClusterNode node, ClusterPlan site) {
        List<ClusterNode> nodes =
                cluster.nodes().stream().filter(each -> each.site().equals(node.site())).toList();
        return new ClusterFile(site, cluster.secret() + node.site(), nodes).settingsOf(node);
    }

    private String address(ClusterNode node) {
        return node.host() + ":" + port(node);
    }

    int port(ClusterNode node) {
        return node.brokerPort() + cluster.plan().groups();
    }
}
