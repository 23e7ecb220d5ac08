package io.waystation.transport;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The generation of each node that has been replaced: the number of machines that had its name
 * before. A generation counts once a node of it has connected to a peer, and then spreads with
 * every {@link Greeting}. Thread-safe.
 *
 * <p>The file has a line {@code NODE GENERATION} per node, and then the same lines again, so that
 * damage cannot lock a node out.
 */
final class Generations {
    static final String FILE = "generations";

    private static final Logger LOG = LoggerFactory.getLogger(Generations.class);

    private final int own;
    private final @Nullable Path file;
    private final Map<NodeId, Integer> known = new ConcurrentSkipListMap<>();

    /**
     * Loads the known generations.
     *
     * @param own this node's generation
     * @param file null to keep them only in memory
     */
    Generations(int own, @Nullable Path file) {
        this.own = own;
        this.file = file;
        if (file != null && Files.exists(file)) {
            load(file);
        }
    }

    private void load(Path source) {
        try {
            String text = Files.readString(source);
            String half = text.substring(0, text.length() / 2);
            Check.input(text.equals(half + half) && half.endsWith("\n"), "it is damaged");
            half.lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(
                            fields -> known.put(new NodeId(fields[0]), Integer.valueOf(fields[1])));
        } catch (IOException | WaystationException e) {
            LOG.warn(
                    "Cannot read {}: {}. It will be fetched from the peers",
                    source,
                    e.getMessage());
        }
    }

    /** Deletes what a node has learned in a failed join, so that it reaches no other cluster. */
    static void discard(Path file) {
        try {
            DurableFiles.delete(file);
        } catch (IOException e) {
            throw new WaystationException(
                    WaystationException.Category.FATAL, "Cannot delete " + file + ": " + e, e);
        }
    }

    int own() {
        return own;
    }

    int of(NodeId node) {
        return known.getOrDefault(node, 0);
    }

    Map<NodeId, Integer> all() {
        return Map.copyOf(known);
    }

    /**
     * Adopts and stores the generations that are higher than the known ones. Returns their nodes.
     */
    synchronized List<NodeId> raise(Map<NodeId, Integer> reported) {
        Map<NodeId, Integer> higher = new TreeMap<>(reported);
        higher.entrySet().removeIf(entry -> entry.getValue() <= of(entry.getKey()));
        known.putAll(higher);
        if (file != null && !higher.isEmpty()) {
            StringBuilder lines = new StringBuilder();
            known.forEach((node, generation) -> lines.append(node + " " + generation + "\n"));
            try {
                DurableFiles.replace(file, lines.toString().repeat(2));
            } catch (IOException e) {
                LOG.warn(
                        "Cannot write {}: {}. After a restart it will be fetched from the peers",
                        file,
                        e.toString());
            }
        }
        return List.copyOf(higher.keySet());
    }
}
