package io.waystation.management.recovery.site;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.site.SiteMessenger;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.cluster.rules.NodeRules;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalConsole;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.recovery.transfer.SiteSettings;

import java.util.List;

/** Pairing, changing and switching the two sites. */
public final class SiteFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(Sites.class, SitesApi.class, SitePairing.class, SiteChanges.class);
    }

    @Override
    public void start(NodeServices node) {

        ActionGuard guard = node.get(ActionGuard.class);
        LocalSite site =
                node.add(
                        new LocalSite(
                                parts(node),
                                node.get(NodeCalls.class),
                                node.get(KeyValueCache.class),
                                node.get(LocalNode.class).data(),
                                change ->
                                        guard.record(
                                                SiteSettings.AUTHOR,
                                                "automatic",
                                                "FOLLOW_SITE",
                                                change,
                                                ActionGuard.DONE)));
        node.add(new Consoles(site, node.get(LocalNode.class).id()));
        SiteConfigurations configurations = node.get(SiteConfigurations.class);
        node.get(OperationLedger.class)
                .observe(_ -> {
                    SiteChange change = new SiteLedger(configurations.current()).change();
                    return change.equals(SiteChange.NONE)
                            ? List.of()
                            : List.of(change.asOperation());
                });
    }

    private static LocalSite.Parts parts(NodeServices node) {
        return new LocalSite.Parts(
                node.get(NodeTransport.class),
                node.get(ClusterTopology.class),
                node.get(SiteConfigurations.class),
                node.get(Controller.class),
                node.get(LocalSettings.class),
                node.get(LocalConsole.class),
                node.dynamic(NodeRules.class),
                node.dynamic(SiteGroups.class),
                node.dynamic(DisasterRecovery.class),
                node.dynamic(SiteMessenger.class));
    }
}
