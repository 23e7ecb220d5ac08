package io.waystation.management.cluster.config;

import io.waystation.controller.Configuration;
import io.waystation.internal.route.ClientNetworks;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.KeyValueCache;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;

/**
 * Maps client addresses to zones on this node, using its settings and the cluster's configuration
 * document. The document's networks come from the node's image, so they apply while the controller
 * has no leader. Runs on every node, with or without a console. Thread-safe.
 */
@Component(
        service = {ClientNetworks.class, NodeNetworks.class},
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeNetworks implements ClientNetworks {

    private static final Logger LOG = LoggerFactory.getLogger(NodeNetworks.class);

    private final List<String> own;
    private final KeyValueCache store;
    private final Runnable unfollow;
    private volatile NetworkTable table;
    private volatile ZoneNetworks networks;

    /**
     * The client network entries of the configuration document, as last received. Guarded by the
     * store's lock.
     */
    private Map<String, String> applied = Map.of();

    /**
     * The node settings that this component reads. Declarative Services maps {@code _} in a method
     * name to {@code .} in the key.
     */
    public @interface Settings {

        String[] zone_networks();
    }

    @Activate
    public NodeNetworks(Settings settings, @Reference NodeMetadata metadata) {
        this(List.of(settings.zone_networks()), metadata.store());
    }

    /**
     * Creates an instance that tracks changes to the cluster's configuration document until it is
     * closed.
     *
     * @param own the client networks from the node's settings, each as {@code zone@address/bits}
     */
    NodeNetworks(List<String> own, KeyValueCache store) {
        this.own = own;
        this.store = store;
        table = table(applied);
        networks = table.networks();
        unfollow = store.follow(this::update);
    }

    @Override
    public ZoneNetworks now() {
        return networks;
    }

    /** Returns the current client networks of each zone, for display. */
    public NetworkTable table() {
        return table;
    }

    /**
     * Returns the client networks that each zone would have under the given configuration document.
     */
    public NetworkTable table(Configuration other) {
        return NetworkTable.of(own, other);
    }

    private NetworkTable table(Map<String, String> values) {
        return table(new Configuration(values, List.of()));
    }

    private void update() {
        Map<String, String> values = store.image().networks();
        if (store.isStandalone() || values.equals(applied)) {
            return;
        }
        applied = values;
        NetworkTable next = table(values);
        networks = next.networks();
        table = next;
        LOG.info("Client networks by zone: {}", next.zones());
    }

    /**
     * Reloads the client networks from the controller. A failure is ignored, because the next
     * periodic poll retries.
     */
    public void refreshIfPossible() {
        store.refreshIfPossible();
    }

    @Deactivate
    public void close() {
        unfollow.run();
    }
}
