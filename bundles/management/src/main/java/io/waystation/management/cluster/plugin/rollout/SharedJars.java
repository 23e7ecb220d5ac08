package io.waystation.management.cluster.plugin.rollout;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.PluginFile;
import io.waystation.management.cluster.plugin.rollout.NodePlugins.Staging;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.state.Sha256;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The jars that administrators have uploaded for an optional plugin, named by their SHA-256.
 * Thread-safe; its methods block, and throw a {@link ManagementException}.
 */
public final class SharedJars {
    private final Peers peers;
    private final JarStore store;
    private final NodeCall<Staging, String> stage;

    SharedJars(String plugin, Path parent, Peers peers) {
        this.peers = peers;
        store = new JarStore(plugin + ".jars", parent.resolve(plugin));
        stage =
                new NodeCall<>(
                        plugin + ".jars.stage",
                        Staging.class,
                        String.class,
                        NodePlugins.STAGE.timeout());
        store.serve(peers.calls());
        peers.calls().serve(stage, this::stage);
    }

    /**
     * Stores a jar of at most {@link PluginFile#BYTES_MAX} on all reachable nodes, which must be a
     * majority, and returns its SHA-256.
     */
    public String put(byte[] jar) {
        List<String> nodes = peers.reachable();
        if (nodes.size() <= peers.all().size() / 2) {
            throw Reason.FAILED.because(
                    "PLUGIN_JAR_NO_MAJORITY",
                    "Only {0} of {1} nodes are reachable, but a majority must store the jar",
                    nodes.size(),
                    peers.all().size());
        }
        String sha256 = Sha256.hex(jar);
        store.put(sha256, file -> Channels.newOutputStream(file).write(jar));
        peers.requireAll(nodes, stage, new Staging(sha256, peers.self()));
        return sha256;
    }

    private String stage(Staging staging) {
        store.fetch(staging.sha256(), peers.calls(), List.of(staging.source()));
        return "";
    }

    /** Returns this node's verified copy, which it first downloads if it is missing or damaged. */
    public Path fetch(String sha256) {
        store.fetch(sha256, peers.calls(), peers.others());
        return store.path(sha256);
    }

    /**
     * Deletes this node's other jars, unless they were stored or fetched in the last ten minutes.
     */
    public void retain(Set<String> sha256s) {
        try {
            store.retain(sha256s);
        } catch (IOException e) {
            throw Reason.FAILED
                    .because("PLUGIN_JARS_NOT_DELETED", "Cannot delete the unused jars: {0}", e)
                    .causedBy(e);
        }
    }

    JarStore store() {
        return store;
    }

    void deleteAll() throws IOException {
        store.deleteAll();
    }
}
