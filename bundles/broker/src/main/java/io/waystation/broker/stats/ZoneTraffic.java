package io.waystation.broker.stats;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.internal.call.ReplicaCalls.ZoneCount;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.net.RemotingChannel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Counts the messages produced to and consumed from local-first topics, per client zone, since the
 * node started. Clients whose zone is unknown are not counted. Thread-safe.
 */
public final class ZoneTraffic {
    private static final int COUNTED_MAX = 50_000;

    private final BiFunction<RemotingChannel, RemotingCommand, String> zoneOfClient;
    private final GroupView view;
    private final Map<Clients, Counts> counted = new ConcurrentHashMap<>();

    /** Identifies the clients of one topic in one zone. */
    private record Clients(String topic, String zone) {}

    private record Counts(Series written, Series read) {}

    public ZoneTraffic(
            BiFunction<RemotingChannel, RemotingCommand, String> zoneOfClient, GroupView view) {
        this.zoneOfClient = zoneOfClient;
        this.view = view;
    }

    public void written(
            RemotingChannel channel, RemotingCommand request, String topic, int messages) {
        count(channel, request, topic, messages, Counts::written);
    }

    public void read(RemotingChannel channel, RemotingCommand request, String topic, int messages) {
        count(channel, request, topic, messages, Counts::read);
    }

    private void count(
            RemotingChannel channel,
            RemotingCommand request,
            String topic,
            int messages,
            Function<Counts, Series> kind) {
        TopicSettings settings = view.topic(topic);
        if (settings == null || !settings.isLocalFirst()) {
            return;
        }
        Clients clients = new Clients(topic, zoneOfClient.apply(channel, request));
        Counts counts = counted.get(clients);
        if (counts == null && !clients.zone.isEmpty() && counted.size() < COUNTED_MAX) {
            counts =
                    counted.computeIfAbsent(clients, key -> new Counts(new Series(), new Series()));
        }
        if (counts != null) {
            kind.apply(counts).add(messages);
        }
    }

    void tick() {
        counted.values()
                .forEach(counts -> {
                    counts.written.tick();
                    counts.read.tick();
                });
    }

    void forget(String topic) {
        counted.keySet().removeIf(clients -> clients.topic.equals(topic));
    }

    public List<ZoneCount> lastHour() {
        List<ZoneCount> all = new ArrayList<>();
        counted.forEach((clients, counts) ->
                all.add(
                        new ZoneCount(
                                clients.topic,
                                clients.zone,
                                counts.written.lastHour(),
                                counts.read.lastHour())));
        return all;
    }
}
