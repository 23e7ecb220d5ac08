package io.waystation.management.config;

import io.waystation.controller.Configuration;
import io.waystation.controller.ConfigurationDocument;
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
 * Which client addresses belong to which zone, as this node has it: by its own settings, and by the
 * cluster's configuration document. Of that it has a copy in a file, by which it goes while no
 * voter leads. On every node, with a console or without. Any thread.
 */
@Component(
        service = {ClientNetworks.class, NodeNetworks.class},
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeNetworks implements ClientNetworks {

    private static final Logger LOG = LoggerFactory.getLogger(NodeNetworks.class);
    private static final String COPY = "client-networks";

    private final Path copy;
    private final List<String> own;
    private final Supplier<Configuration> document;
    private final PeriodicRefresh renewal = new PeriodicRefresh("client-networks", this::refresh);
    private volatile NetworkTable table;
    private volatile ZoneNetworks networks;

    /** Of the document; guarded by this. */
    private Map<String, String> copied;

    /** Of the node; DS turns {@code _} into {@code .}. */
    public @interface Settings {
        /** Absolute path of the node's data. */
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
            renewal.start();
        }
    }

    /**
     * @param data folder of this node
     * @param isAlone its own settings say everything
     * @param own settings, {@code zone@address/bits} each
     * @param document of the cluster; fails while no voter leads
     */
    NodeNetworks(Path data, boolean isAlone, List<String> own, Supplier<Configuration> document) {
        copy = data.resolve(COPY);
        this.own = own;
        this.document = document;
        copied = isAlone ? Map.of() : read(copy);
        table = table(copied);
        networks = table.networks();
    }

    @Override
    public ZoneNetworks now() {
        return networks;
    }

    /** The same for people. */
    public NetworkTable table() {
        return table;
    }

    /** What it would be by another document. */
    public NetworkTable table(Configuration other) {
        return NetworkTable.of(own, other);
    }

    private NetworkTable table(Map<String, String> values) {
        return table(new Configuration(values, List.of()));
    }

    /**
     * Takes over what was changed.
     *
     * @throws ManagementException FAILED while no voter leads, and when it cannot be written
     */
    synchronized void refresh() {
        Map<String, String> now = new TreeMap<>();
        document.get()
                .networks()
                .forEach(
                        (zone, said) ->
                                now.put(
                                        Configuration.networksKey(zone),
                                        Configuration.networksValue(said)));
        if (!now.equals(copied)) {
            NetworkTable next = table(now);
            networks = next.networks();
            table = next;
            LOG.info("Client networks by zone: {}", next.zones());
            ValueFile.write(copy, now);
            copied = now;
        }
    }

    /** The same, where nothing is lost if it cannot be done now. */
    public void refreshIfPossible() {
        renewal.tryNow();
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
        renewal.close();
    }
}
