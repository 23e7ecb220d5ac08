package io.waystation.internal.topology;

import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes the files from which the nodes of a restored cluster create its controller. They take
 * precedence over {@code controller.voters} and {@code broker.groups}, so that a restore changes no
 * settings file. An OSGi service on every node. Thread-safe.
 */
@ProviderType
public interface ControllerSeeds {
    /**
     * Durably writes the files into a directory, whose entries later move to the data directory.
     * All nodes must get the same arguments.
     */
    void write(Path directory, Topology topology, List<NodeId> voters) throws IOException;
}
