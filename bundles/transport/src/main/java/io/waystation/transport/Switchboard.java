package io.waystation.transport;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Which ends of channels and which connections there are. On the I/O thread. Listeners that are
 * told of a change may make the next one, so loops are over copies.
 */
final class Switchboard {
    private final Map<String, ChannelEnd> ends = new HashMap<>();
    private final Map<NodeId, Link> links = new HashMap<>();

    /** Ends that are open, but hidden from the peers. */
    private final Map<String, ChannelEnd> suspended = new HashMap<>();

    private Predicate<String> isSuspended = _ -> false;

    @Nullable ChannelEnd end(String channel) {
        return ends.get(channel);
    }

    Collection<ChannelEnd> ends() {
        return List.copyOf(ends.values());
    }

    void add(ChannelEnd end) {
        if (isSuspended.test(end.name())) {
            suspended.put(end.name(), end);
            return;
        }
        ends.put(end.name(), end);
        List.copyOf(links.values()).forEach(link -> link.opened(end));
    }

    void remove(ChannelEnd end) {
        suspended.remove(end.name(), end);
        if (ends.remove(end.name(), end)) {
            List.copyOf(links.values()).forEach(link -> link.closed(end));
        }
    }

    /** Suspends the ends whose names match, and resumes the others under new numbers. */
    void suspend(Predicate<String> names, IntSupplier numbers) {
        isSuspended = names;
        for (ChannelEnd end : ends()) {
            if (names.test(end.name()) && ends.remove(end.name(), end)) {
                suspended.put(end.name(), end);
                List.copyOf(links.values()).forEach(link -> link.suspended(end));
            }
        }
        for (ChannelEnd end : List.copyOf(suspended.values())) {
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

    boolean hasLinks() {
        return !links.isEmpty();
    }

    /** A peer that connects anew has given its older connection up. */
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
        List.copyOf(links.values()).forEach(link -> link.close("this node is stopping"));
    }
}
