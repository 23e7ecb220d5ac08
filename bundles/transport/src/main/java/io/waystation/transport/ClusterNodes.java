package io.waystation.transport;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The nodes of a cluster and where each is called: those that the settings name, and those that
 * were heard of since, which are kept on the disk. Thread-safe.
 */
final class ClusterNodes {
    /** More than any cluster has. */
    private static final int NODES_MAX = 1_000;

    private final NodeId self;
    private final @Nullable Path file;
    private final Map<NodeId, InetSocketAddress> addresses = new ConcurrentSkipListMap<>();

    private final Set<NodeId> removed = ConcurrentHashMap.newKeySet();

    private ClusterNodes(NodeId self, @Nullable Path file) {
        this.self = self;
        this.file = file;
    }

    /**
     * @param file of the nodes that were heard of; null: they are forgotten
     * @param entries {@code id@host:port}
     * @throws WaystationException {@code ERROR} when they cannot be meant
     */
    static ClusterNodes parse(NodeId self, @Nullable Path file, String... entries) {
        ClusterNodes nodes = new ClusterNodes(self, file);
        for (String entry : entries) {
            Check.input(nodes.add(entry), "cluster.nodes names %s twice", entry);
        }
        Check.input(
                nodes.addresses.containsKey(self),
                "cluster.nodes does not name this node: node.id is %s, cluster.nodes are %s",
                self,
                nodes.all());
        if (file != null && Files.exists(file)) {
            try {
                Files.readAllLines(file).forEach(nodes::add);
            } catch (IOException e) {
                throw new WaystationException(Category.ERROR, file + " cannot be read", e);
            }
        }
        return nodes;
    }

    /** Whether it is a node that was not known. */
    private boolean add(String entry) {
        int at = entry.indexOf('@');
        int colon = entry.lastIndexOf(':');
        Check.input(
                at > 0 && colon > at + 1 && entry.substring(colon + 1).matches("[0-9]{1,5}"),
                "cluster.nodes has '%s': must be name@host:port",
                entry);
        NodeId node = new NodeId(entry.substring(0, at));
        String host = entry.substring(at + 1, colon).replaceAll("^\\[|]$", "");
        int port = Integer.parseInt(entry.substring(colon + 1));
        return !removed.contains(node)
                && addresses.putIfAbsent(node, InetSocketAddress.createUnresolved(host, port))
                        == null;
    }

    /**
     * Takes what another node tells.
     *
     * @return those that were not known before, on the disk now
     * @throws WaystationException {@code ERROR} when it cannot be meant, or not be kept
     */
    synchronized List<NodeId> learn(Collection<String> entries) {
        List<NodeId> before = List.copyOf(all());
        for (String entry : entries) {
            boolean unused = addresses.size() < NODES_MAX && add(entry);
        }
        List<NodeId> news = new ArrayList<>(all());
        news.removeAll(before);
        if (!news.isEmpty() && file != null) {
            keep(file);
        }
        return news;
    }

    /** Drops a peer and ignores later introductions of it. Returns whether it was listed. */
    synchronized boolean forget(NodeId node) {
        return !node.equals(self) && removed.add(node) && addresses.remove(node) != null;
    }

    private void keep(Path kept) {
        try {
            DurableFiles.replace(kept, String.join("\n", entries()) + "\n");
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, kept + " cannot be written", e);
        }
    }

    /** As the settings have them. */
    List<String> entries() {
        return addresses.entrySet().stream()
                .map(node -> node.getKey() + "@" + text(node.getValue()))
                .toList();
    }

    private static String text(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    NodeId self() {
        return self;
    }

    Set<NodeId> all() {
        return addresses.keySet();
    }

    /** Not resolved; null for nobody that is known. */
    @Nullable InetSocketAddress address(NodeId node) {
        return addresses.get(node);
    }

    /** {@code host:port} of a node; empty for nobody that is known. */
    String where(NodeId node) {
        InetSocketAddress address = address(node);
        return address == null ? "" : text(address);
    }

    /**
     * Of each pair of nodes one dials, so that there is one connection. The other does it, too,
     * when that does not come: perhaps it is not known there.
     */
    boolean isDialled(NodeId peer) {
        return self.compareTo(peer) < 0;
    }

    /**
     * Without a secret, whoever reaches the port could say he is one of the nodes.
     *
     * @throws WaystationException {@code ERROR} when an address can be reached from another machine
     */
    void checkLoopback(String bindAddress) {
        checkLoopback("bind.address", bindAddress);
        addresses.forEach(
                (node, address) ->
                        checkLoopback("cluster.nodes, " + node, address.getHostString()));
    }

    private static void checkLoopback(String setting, String host) {
        InetAddress address = new InetSocketAddress(host, 0).getAddress();
        Check.input(
                address != null && address.isLoopbackAddress(),
                "Nodes that connect at %s (%s) require a secret: set cluster.secret to the same"
                        + " value on each node",
                host,
                setting);
    }
}
