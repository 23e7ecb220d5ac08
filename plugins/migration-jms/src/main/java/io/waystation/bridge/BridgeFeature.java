package io.waystation.bridge;

import io.waystation.bridge.activemq.ActiveMqImports;
import io.waystation.bridge.config.Definitions;
import io.waystation.bridge.run.BridgeMonitor;
import io.waystation.bridge.run.ClusterBridges;
import io.waystation.bridge.run.HomeMaster;
import io.waystation.bridge.run.LocalBridges;
import io.waystation.bridge.run.VendorClients;
import io.waystation.controller.KeyValues;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.management.cluster.plugin.rollout.NodePlugins;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugin;
import io.waystation.management.cluster.plugin.rollout.SharedJars;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.GroupName;
import io.waystation.spi.management.PluginMonitor;
import io.waystation.spi.text.Text;

import java.util.List;

/** The routes and background work of the JMS bridge. */
public final class BridgeFeature implements ManagementFeature {
    @Override
    public List<Class<?>> endpoints() {
        return List.of(Bridges.class, RemoteBrokers.class, ActiveMqImports.class);
    }

    @Override
    public void start(NodeServices node) {
        String self = node.get(LocalNode.class).id();
        KeyValueCache store = node.get(KeyValueCache.class);
        SharedJars jars =
                node.add(node.get(NodePlugins.class).jarsOf(OptionalPlugin.MIGRATION_JMS));
        HomeMaster home = new HomeMaster(node.get(Cluster.class), () -> isMirror(node));
        node.onStop(home::close);

        LocalBridges local = new LocalBridges(self, store, home, new VendorClients(jars));
        node.onStop(local::close);
        ClusterBridges cluster =
                node.add(new ClusterBridges(store, node.get(NodeCalls.class), home, local));
        cluster.serveOn(node);
        local.start();

        BridgeMonitor monitor = new BridgeMonitor(self, cluster::statuses);
        node.onStop(monitor::close);
        node.alarms(monitor::alarms);
        monitor.metrics().forEach(each -> node.publish(PluginMonitor.class, each));
        monitor.start();
    }

    @Override
    public List<Text> removalObstacles(KeyValues documents) {
        return Definitions.in(documents).bridges().isEmpty()
                ? List.of()
                : List.of(Text.of("BRIDGE_REMAINS", "Delete the bridges first"));
    }

    private static boolean isMirror(NodeServices node) {

        String site = node.get(SiteConfigurations.class).current().site();
        if (site.isEmpty()) {
            return false;
        }
        GroupName home = node.get(ClusterTopology.class).current().jmsHome();
        // A standalone node has no topology, so all of its groups decide.
        List<String> mirrors =
                node
                        .dynamic(DisasterRecovery.class)
                        .find()
                        .map(DisasterRecovery::lastStatus)
                        .orElse(List.of())
                        .stream()
                        .filter(link -> home == null || link.group().equals(home))
                        .map(DisasterRecovery.LinkState::mirror)
                        .distinct()
                        .toList();
        return mirrors.equals(List.of(site));
    }
}
