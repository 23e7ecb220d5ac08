package io.waystation.transport;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The nodes of a cluster and their addresses: those in the settings, and those discovered from
 * peers, which are persisted. Thread-safe.
 */
final class ClusterNodes {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNodes.class);

    /** A sanity limit on discovered nodes, far above the size of any real cluster. */
    private static final int NODES_MAX = 1_000;

    private static final int PORT_MAX = 65_535;
    private static final Pattern LOCAL_HOST = Pattern.compile("localhost|127\\..*|::1|[0:.]+");

    private final NodeId self;
    private final @Nullable Path file;
    private final Map<NodeId, InetSocketAddress> addresses = new ConcurrentSkipListMap<>();

    /**
     * The addresses in the settings. They are still dialled after a peer advertises another
     * address, because they may be relays or mapped ports.
     */
    private final Map<NodeId, InetSocketAddress> configured = new HashMap<>();

    private final Set<NodeId> removed = ConcurrentHashMap.newKeySet();

    private ClusterNodes(NodeId self, @Nullable Path file) {
        this.self = self;
        this.file = file;
    }

    /**
     * Parses the configured nodes and loads the discovered ones.
     *
     * @param file the file that stores discovered nodes, or null to keep them only in memory
     * @param entries the configured nodes, as {@code id@host:port}
     * @throws WaystationException {@code ERROR} if the entries are invalid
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
        nodes.configured.putAll(nodes.addresses);
        if (file != null && Files.exists(file)) {
            try {
                Files.readAllLines(file).forEach(nodes::add);
            } catch (IOException | WaystationException e) {
                // Continue without the unreadable addresses. They can be recovered from the peers,
                // and from the membership record that is stored outside the data directory.
                LOG.warn("Ignoring the rest of {}, which is damaged: {}", file, e.getMessage());
            }
        }
        return nodes;
    }

    /**
     * Parses and adds an {@code id@host:port} entry. Returns false if the node is already known or
     * has been removed.
     */
    private boolean add(String entry) {
        NodeId node = nodeOf(entry);
        return !removed.contains(node) && addresses.putIfAbsent(node, addressOf(entry)) == null;
    }

    /** Validates an {@code id@host:port} entry, and returns its node id. */
    static NodeId nodeOf(String entry) {
        int at = entry.indexOf('@');
        int colon = entry.lastIndexOf(':');
        Check.input(
                at > 0 && colon > at + 1 && entry.substring(colon + 1).matches("[0-9]{1,5}"),
                "cluster.nodes has '%s': must be name@host:port",
                entry);
        return new NodeId(entry.substring(0, at));
    }

    private static InetSocketAddress addressOf(String entry) {
        int colon = entry.lastIndexOf(':');
        String host = entry.substring(entry.indexOf('@') + 1, colon).replaceAll("^\\[|]$", "");
        int port = Integer.parseInt(entry.substring(colon + 1));
        Check.input(port <= PORT_MAX, "cluster.nodes has '%s': the port is too large", entry);
        return InetSocketAddress.createUnresolved(host, port);
    }

    /**
     * Adds the nodes from the membership record that are not known yet. The membership record is a
     * copy of the peer list that is stored outside the data directory.
     */
    synchronized void addRecorded(Collection<String> entries) {
        entries.forEach(this::add);
    }

    /**
     * Replaces the address of a known peer with the one that the peer currently advertises.
     *
     * @throws WaystationException {@code ERROR} if the entry is invalid or cannot be stored
     */
    synchronized void relocate(String entry) {
        NodeId node = nodeOf(entry);
        InetSocketAddress next = addressOf(entry);
        InetSocketAddress known = addresses.get(node);
        if (known == null || known.equals(next) || node.equals(self) || !isUsable(next, known)) {
            return;
        }
        LOG.info("Node {} is at {}, not at {}", node, text(next), text(known));
        addresses.put(node, next);
        if (file != null) {
            save(file);
        }
    }

    /**
     * Returns whether a peer's advertised address may replace its known address. A peer may
     * advertise a host-local address, such as loopback, which is meaningless on other machines.
     */
    private static boolean isUsable(InetSocketAddress next, InetSocketAddress known) {
        return next.getPort() != 0
                && (!LOCAL_HOST.matcher(next.getHostString()).matches()
                        || LOCAL_HOST.matcher(known.getHostString()).matches());
    }

    /** Returns the addresses at which to dial a peer, starting with the configured one. */
    List<InetSocketAddress> candidates(NodeId node) {
        return Stream.of(configured.get(node), addresses.get(node))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /**
     * Adds the nodes that a peer has announced, and persists them.
     *
     * @return the nodes that were not known before
     * @throws WaystationException {@code ERROR} if an entry is invalid or the file cannot be
     *     written
     */
    synchronized List<NodeId> addDiscovered(Collection<String> entries) {
        List<NodeId> before = List.copyOf(all());
        for (String entry : entries) {
            boolean _ = addresses.size() < NODES_MAX && add(entry);
        }
        List<NodeId> added = new ArrayList<>(all());
        added.removeAll(before);
        if (!added.isEmpty() && file != null) {
            save(file);
        }
        return added;
    }

    /**
     * Removes a peer, and ignores it if other nodes announce it later. Returns whether the peer was
     * known.
     */
    synchronized boolean forget(NodeId node) {
        return !node.equals(self) && removed.add(node) && addresses.remove(node) != null;
    }

    private void save(Path target) {
        try {
            DurableFiles.replace(target, String.join("\n", entries()) + "\n");
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, target + " cannot be written", e);
        }
    }

    /** Returns all nodes in the format of the settings, {@code id@host:port}. */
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

    /** Returns a node's unresolved address, or null if the node is unknown. */
    @Nullable InetSocketAddress address(NodeId node) {
        return addresses.get(node);
    }

    /** Returns a node's {@code host:port}, or an empty string if the node is unknown. */
    String hostAndPort(NodeId node) {
        InetSocketAddress address = address(node);
        return address == null ? "" : text(address);
    }

    /**
     * Returns whether this node initiates the connection to a peer. The node with the smaller id
     * initiates, so that each pair has one connection. The node with the larger id tries to connect
     * only after a delay, in case the other node does not have its address yet.
     */
    boolean isInitiatorFor(NodeId peer) {
        return self.compareTo(peer) < 0;
    }

    /**
     * Checks that all addresses are loopback addresses. This is required without a secret, because
     * anyone who can reach the port could impersonate a node.
     *
     * @throws WaystationException {@code ERROR} if an address is reachable from another machine
     */
    void checkLoopback(String bindAddress) {
        checkLoopback("bind.address", bindAddress);
        addresses.forEach((node, address) ->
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
