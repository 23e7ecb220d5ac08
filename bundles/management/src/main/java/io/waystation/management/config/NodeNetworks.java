package io.waystation.management.config;

import io.waystation.controller.Configuration;
import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.management.ManagementException;
import io.waystation.management.state.Controller;
import io.waystation.management.state.PeriodicRefresh;
import io.waystation.management.state.ValueFile;
import io.waystation.spi.route.ClientNetworks;
import io.waystation.spi.route.ZoneNetworks;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Maps client addresses to zones on this node, using its settings and the cluster's configuration
 * document. The document's networks are cached in a file, which applies while the controller has no
 * leader. Runs on every node, with or without a console. Thread-safe.
 */
@Component(
        service = {ClientNetworks.class, NodeNetworks.class},
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeNetworks implements ClientNetworks {

    private static final Logger LOG = LoggerFactory.getLogger(NodeNetworks.class);
    private static final String CACHE_FILE = "client-networks";

    private final Path cacheFile;
    private final List<String> own;
    private final Supplier<Configuration> document;
    private final PeriodicRefresh periodicRefresh =
            new PeriodicRefresh("client-networks", this::refresh);
    private volatile NetworkTable table;
    private volatile ZoneNetworks networks;

    /** The cached network entries of the document. Guarded by this. */
    private Map<String, String> cached;

    /**
     * The node settings that this component reads. Declarative Services maps {@code _} in a method
     * name to {@code .} in the key.
     */
    public @interface Settings {
        /** The absolute path of the node's data directory. */
        String data_folder();

        String[] cluster_nodes();

        String[] zone_networks();
    }

    @Activate
    public NodeNetworks(Settings settings, BundleContext context) {
        this(
                Path.of(settings.data_folder()),
                settings.cluster_nodes().length == 0,
                List.of(settings.zone_networks()),
                () -> new Controller(context).document(ConfigurationDocument::read));
        if (settings.cluster_nodes().length > 0) {
            periodicRefresh.start();
        }
    }

    /**
     * Creates an instance without starting the periodic refresh.
     *
     * @param data the node's data directory
     * @param isStandalone whether the node is standalone, in which case only its settings apply
     * @param own the node's settings, each as {@code zone@address/bits}
     * @param document reads the cluster's document; fails while the controller has no leader
     */
    NodeNetworks(
            Path data, boolean isStandalone, List<String> own, Supplier<Configuration> document) {
        cacheFile = data.resolve(CACHE_FILE);
        this.own = own;
        this.document = document;
        cached = isStandalone ? Map.of() : read(cacheFile);
        table = table(cached);
        networks = table.networks();
    }

    @Override
    public ZoneNetworks now() {
        return networks;
    }

    /** Returns the current networks in displayable form. */
    public NetworkTable table() {
        return table;
    }

    /** Returns the table that would apply with the given document. */
    public NetworkTable table(Configuration other) {
        return NetworkTable.of(own, other);
    }

    private NetworkTable table(Map<String, String> values) {
        return table(new Configuration(values, List.of()));
    }

    /**
     * Reloads the networks from the document and persists them if they have changed.
     *
     * @throws ManagementException FAILED if the controller has no leader or the file cannot be
     *     written
     */
    synchronized void refresh() {
        Map<String, String> now = new TreeMap<>();
        document.get()
                .networks()
                .forEach(
                        (zone, zoneNetworks) ->
                                now.put(
                                        Configuration.networksKey(zone),
                                        Configuration.networksValue(zoneNetworks)));
        if (!now.equals(cached)) {
            NetworkTable next = table(now);
            networks = next.networks();
            table = next;
            LOG.info("Client networks by zone: {}", next.zones());
            ValueFile.write(cacheFile, now);
            cached = now;
        }
    }

    /** Refreshes the networks now. A failure is ignored, because the periodic refresh retries. */
    public void refreshIfPossible() {
        periodicRefresh.tryNow();
    }

    private Map<String, String> read(Path file) {
        try {
            Map<String, String> values = ValueFile.read(file);
            ZoneNetworks unused = table(values).networks();
            return values;
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "Failed to read {}; this node's zone.networks applies until it is refreshed:"
                            + " {}",
                    file,
                    e.toString());
            return Map.of();
        }
    }

    @Deactivate
    public void close() {
        periodicRefresh.close();
    }
}
