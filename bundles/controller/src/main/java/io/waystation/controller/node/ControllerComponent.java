package io.waystation.controller.node;

import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.controller.admin.ControllerView;
import io.waystation.controller.admin.KeyValueStore;
import io.waystation.controller.admin.LocalVoter;
import io.waystation.controller.admin.LocalVoterState;
import io.waystation.controller.admin.MastershipAdmin;
import io.waystation.controller.admin.MetadataSource;
import io.waystation.controller.admin.TopologyAdmin;
import io.waystation.controller.metadata.MetadataLoader;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.health.DiskUser;
import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.internal.transport.PeerDirectory;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftTimes;
import io.waystation.spi.NodeId;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Runs the controller on a cluster node, and registers its services, including mastership for the
 * node's replicas. {@link MastershipComponent} enables this component unless the node is
 * standalone.
 */
@Component(
        service = {},
        immediate = true,
        enabled = false,
        configurationPid = {"io.waystation.node", "io.waystation.controller"},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ControllerComponent {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerComponent.class);

    /**
     * The node settings. Declarative Services maps {@code _} in a method name to {@code .} in the
     * key.
     */
    public @interface Settings {
        String node_id();

        /** Returns the absolute path of the node's data directory. */
        String data_folder();

        String[] cluster_nodes();

        String[] controller_voters();

        int controller_recoveryWaitMs();

        String[] broker_groups();
    }

    private final ControllerNode node;
    private final MetadataLoader metadata;
    private final LeaderWatch leader;
    private final List<ServiceRegistration<?>> services;

    /**
     * Starts the controller and registers its services.
     *
     * @throws io.waystation.spi.WaystationException if the settings are inconsistent or the disk is
     *     unusable
     */
    @Activate
    public ControllerComponent(
            Settings settings,
            BundleContext context,
            @Reference NodeTransport transport,
            @Reference RaftGroups groups,
            @Reference LocalTopology topology,
            @Reference PeerDirectory peers) {
        ControllerOptions options =
                ControllerOptions.of(
                        new NodeId(settings.node_id()),
                        settings.cluster_nodes(),
                        settings.controller_voters(),
                        settings.broker_groups(),
                        Path.of(settings.data_folder()).resolve("controller"));
        Optional<List<NodeId>> voters = new InitialVoters(Path.of(settings.data_folder())).read();
        if (voters.isPresent()) {
            options = options.restored(voters.get(), topology.current());

            // A new controller waits for all known nodes, and the settings may name removed
            // ones.
            peers.forget(topology.current().removedNodes());
        }
        options = options.withRecoveryWaitMs(settings.controller_recoveryWaitMs());
        ThreadEnvironment environment =
                new ThreadEnvironment(
                        (name, e) -> LOG.error("A task of {} failed", name, e),
                        transport.features());
        node =
                new ControllerNode(
                        options,
                        transport,
                        groups,
                        RaftTimes.DEFAULT,
                        environment,
                        BootClock.of(environment.clock()));
        MastershipAdmin admin = node.mastership().admin();
        metadata =
                new MetadataLoader(
                        () -> admin.view().thenApply(ControllerView::state), environment);
        leader = new LeaderWatch(context);
        metadata.subscribe("the leader status", leader);
        metadata.subscribe(
                "the topology",
                new TopologySync(
                        topology, node.mastership().topology(), peers, environment.features()));
        metadata.subscribe(
                "the failure detection time",
                snapshot -> {
                    int timeMs = snapshot.configuration().failureDetectionMs();
                    peers.setFailureDetectionMs(timeMs);
                    node.mastership().reportFailureDetectionMs(timeMs);
                    node.mastership().falseFailovers().onState(snapshot.state());
                });
        metadata.start();
        services =
                List.of(
                        context.registerService(
                                TopologyAdmin.class, node.mastership().topology(), null),
                        context.registerService(
                                LocalVoter.class, (LocalVoter) node::isVoting, null),
                        context.registerService(
                                LocalVoterState.class, (LocalVoterState) node::appliedState, null),
                        context.registerService(NodeAlarmSource.class, node.health(), null),
                        context.registerService(
                                NodeAlarmSource.class, node.mastership().falseFailovers(), null),
                        context.registerService(DiskUser.class, node.diskUser(), null),
                        context.registerService(MastershipProvider.class, node.mastership(), null),
                        context.registerService(MastershipAdmin.class, admin, null),
                        context.registerService(
                                ConfigurationDocument.class,
                                node.mastership().configuration(),
                                null),
                        context.registerService(
                                KeyValueStore.class, node.mastership().keyValues(), null),
                        context.registerService(MetadataSource.class, metadata, null));
    }

    @Deactivate
    public void close() {
        services.forEach(ServiceRegistration::unregister);
        metadata.close();
        leader.close();
        node.close();
    }
}
