package io.waystation.transport;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * The registry of open channel endpoints and peer connections. Confined to the I/O thread, except
 * for {@link #isConnected} and {@link #links}. A listener can modify the registry from its
 * callback, so all loops iterate over copies.
 */
final class ChannelRegistry {
    /** They connect in the order of their opening, so that clocks are compared before elections. */
    private final Map<String, ChannelEndpoint> endpoints = new LinkedHashMap<>();

    private final Map<NodeId, Link> links = new ConcurrentHashMap<>();

    /**
     * The suspended endpoints, by channel name. They are open on this node, but peers see them as
     * closed.
     */
    private final Map<String, ChannelEndpoint> suspended = new HashMap<>();

    private Predicate<String> isSuspended = _ -> false;

    @Nullable ChannelEndpoint endpoint(String channel) {
        return endpoints.get(channel);
    }

    Collection<ChannelEndpoint> endpoints() {
        return List.copyOf(endpoints.values());
    }

    void add(ChannelEndpoint end) {
        if (isSuspended.test(end.name())) {
            suspended.put(end.name(), end);
            return;
        }
        endpoints.put(end.name(), end);
        links().forEach(link -> link.opened(end));
    }

    void remove(ChannelEndpoint end) {
        suspended.remove(end.name(), end);
        if (endpoints.remove(end.name(), end)) {
            links().forEach(link -> link.closed(end));
        }
    }

    /**
     * Suspends the endpoints whose channel names match the predicate. Any other suspended endpoint
     * is resumed with a new endpoint id.
     */
    void suspend(Predicate<String> names, IntSupplier numbers) {
        isSuspended = names;
        for (ChannelEndpoint end : endpoints()) {
            if (names.test(end.name()) && endpoints.remove(end.name(), end)) {
                suspended.put(end.name(), end);
                links().forEach(link -> link.suspended(end));
            }
        }
        for (ChannelEndpoint end : List.copyOf(suspended.values())) {
            if (!names.test(end.name()) && suspended.remove(end.name(), end)) {
                end.renumber(numbers.getAsInt());
                add(end);
            }
        }
    }

    boolean isConnected(NodeId peer) {
        return links.containsKey(peer);
    }

    @Nullable Link link(NodeId peer) {
        return links.get(peer);
    }

    List<Link> links() {
        return List.copyOf(links.values());
    }

    boolean hasLinks() {
        return !links.isEmpty();
    }

    /**
     * Adds a connection and closes any older one to the same peer. A peer that has reconnected no
     * longer uses the older one.
     */
    void add(Link link) {
        Link older = links.get(link.peer());
        if (older != null) {
            older.close("replaced by a newer connection");
        }
        links.put(link.peer(), link);
        link.start();
    }

    void remove(Link link) {
        links.remove(link.peer(), link);
    }

    void close() {
        links().forEach(link -> link.close("this node is stopping"));
    }
}
