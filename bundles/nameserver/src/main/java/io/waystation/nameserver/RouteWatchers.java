package io.waystation.nameserver;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.Serialization;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.net.RemotingChannel;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Notifies subscribed clients when a topic's route changes, so that they fetch it immediately.
 * Changes in quick succession are coalesced. Thread-safe; does not block.
 */
final class RouteWatchers {
    /**
     * The maximum number of watched topics per connection. For further topics, a client relies on
     * its periodic route refresh.
     */
    private static final int TOPICS_MAX = 1_000;

    private final Map<String, Set<RemotingChannel>> channels = new ConcurrentHashMap<>();
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isIdle = new AtomicBoolean(true);

    /** The topics that one connection watches. Confined to the connection's I/O thread. */
    private static final class Topics extends HashSet<String> {
        private static final long serialVersionUID = 1L;
    }

    /**
     * Subscribes a connection to a topic until the connection closes. Must be called on the
     * connection's I/O thread.
     */
    void watch(String topic, RemotingChannel channel) {
        Topics topics = channel.attribute(Topics.class);
        if (topics == null) {
            Topics created = new Topics();
            channel.attach(Topics.class, created);
            channel.onClose(() -> created.forEach(each -> unwatch(each, channel)));
            topics = created;
        }
        if (topics.size() < TOPICS_MAX && topics.add(topic)) {
            channels.compute(
                    topic,
                    (same, known) -> {
                        Set<RemotingChannel> all =
                                known == null ? ConcurrentHashMap.newKeySet() : known;
                        all.add(channel);
                        return all;
                    });
        }
    }

    private void unwatch(String topic, RemotingChannel channel) {
        channels.computeIfPresent(
                topic,
                (same, known) -> {
                    known.remove(channel);
                    return known.isEmpty() ? null : known;
                });
    }

    void changed(String topic) {
        if (channels.containsKey(topic)) {
            changed.add(topic);
            scheduleNotification();
        }
    }

    /** Sends a route change notification for each watched topic that matches the predicate. */
    void changed(Predicate<String> topics) {
        channels.keySet().stream().filter(topics).forEach(this::changed);
    }

    private void scheduleNotification() {
        if (isIdle.compareAndSet(true, false)) {
            Thread _ = Thread.ofVirtual().name("route-watchers").start(this::notifyWatchers);
        }
    }

    private void notifyWatchers() {
        isIdle.set(true);
        for (String topic : List.copyOf(changed)) {
            changed.remove(topic);
            for (RemotingChannel channel : channels.getOrDefault(topic, Set.of())) {
                channel.sendOneWay(
                        RemotingCommand.request(RouteRequestHeader.CHANGED, Serialization.BINARY)
                                .add("topic", topic));
            }
        }
    }
}
