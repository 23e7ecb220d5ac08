package io.waystation.controller.node;

import io.waystation.controller.protocol.TopologyCodec;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.ControllerSeeds;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Keeps this node's copy of the topology in {@code data/topology}. It depends on no other service,
 * so the name server and the brokers start from it before the controller has a quorum. Thread-safe.
 */
@Component(
        service = {ClusterTopology.class, LocalTopology.class, ControllerSeeds.class},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class LocalTopology implements ClusterTopology, ControllerSeeds {
    private static final Logger LOG = LoggerFactory.getLogger(LocalTopology.class);

    private static final String FILE = "topology";

    private final Path file;
    private final NodeInfo self;
    private final List<GroupDefinition> seeds;
    private volatile Topology current;

    // The last topology written to the file. Guarded by this object's monitor.
    private Topology stored;

    @Activate
    public LocalTopology(Map<String, Object> settings, BundleContext context) {
        this(new NodeDescription(settings), context.getBundle().getVersion().toString());
    }

    LocalTopology(NodeDescription description, String version) {
        file = description.dataDirectory().resolve(FILE);
        self = description.node(version);
        seeds = description.seeds(self);
        stored = description.isStandalone() ? Topology.EMPTY : read(file);
        current = stored;
    }

    private static Topology read(Path file) {
        if (Files.notExists(file)) {
            return Topology.EMPTY;
        }
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            Check.input(
                    bytes.remaining() > Integer.BYTES && bytes.getInt() == checksum(bytes),
                    "the checksum does not match");
            return TopologyCodec.decode(bytes);
        } catch (IOException | WaystationException e) {
            LOG.warn(
                    "Cannot read {}: {}. It will be fetched from the controller",
                    file,
                    e.getMessage());
            return Topology.EMPTY;
        }
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.duplicate());
        return (int) checksum.getValue();
    }

    @Override
    public Topology current() {
        return current;
    }

    @Override
    public NodeInfo self() {
        return self;
    }

    List<GroupDefinition> seeds() {
        return seeds;
    }

    /**
     * Replaces this node's copy of the topology. The new topology takes effect even if it cannot be
     * written to the file, for example because the disk is full.
     */
    synchronized void update(Topology next) throws IOException {
        try {
            if (!next.equals(stored)) {
                write(file, next);
                stored = next;
            }
        } finally {
            current = next;
        }
    }

    private static void write(Path file, Topology topology) throws IOException {
        ByteBuffer bytes = TopologyCodec.encode(topology);
        DurableFiles.replace(
                file,
                ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(checksum(bytes))
                        .put(bytes)
                        .array());
    }

    /** The new controller adopts the topology as it does after losing its data. */
    @Override
    public void write(Path directory, Topology topology, List<NodeId> voters) throws IOException {
        write(directory.resolve(FILE), topology);
        new InitialVoters(directory).write(voters);
    }
}
