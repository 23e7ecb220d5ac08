package io.waystation.broker.stats;

import io.waystation.spi.env.NodeClock;

import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * The producers that have tried to send to each topic within the last hour. It is kept in memory
 * only. Thread-safe.
 */
public final class Senders {
    /** Further producers of a topic are not listed. */
    public static final int PER_TOPIC_MAX = 50;

    private static final int TOTAL_MAX = 100_000;
    private static final int GROUP_CHARS_MAX = 255;
    private static final long KEPT_MS = TimeUnit.HOURS.toMillis(1);

    private final NodeClock clock;
    private final Map<String, Map<Sender, AtomicLong>> byTopic = new ConcurrentHashMap<>();
    private final AtomicInteger total = new AtomicInteger();

    /** A producer group on one machine. */
    public record Sender(String group, InetAddress address) {}

    Senders(NodeClock clock) {
        this.clock = clock;
    }

    /** Records a valid send request, which may yet be refused. */
    public void record(String topic, String group, InetAddress address) {
        Sender sender = new Sender(group, address);
        Map<Sender, AtomicLong> known = byTopic.getOrDefault(topic, Map.of());
        AtomicLong lastMs = known.get(sender);
        if (lastMs != null) {
            lastMs.lazySet(clock.wallMs());
        } else if (known.size() < PER_TOPIC_MAX
                && total.get() < TOTAL_MAX
                && group.length() <= GROUP_CHARS_MAX) {
            byTopic.computeIfAbsent(topic, _ -> new ConcurrentHashMap<>())
                    .put(sender, new AtomicLong(clock.wallMs()));
            total.incrementAndGet();
        }
    }

    /** Returns the time of each producer's last send, in epoch milliseconds. */
    public Map<Sender, Long> of(String topic) {
        return byTopic.getOrDefault(topic, Map.of()).entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().get()));
    }

    void tick() {
        long oldestMs = clock.wallMs() - KEPT_MS;
        byTopic.values()
                .forEach(senders -> senders.values().removeIf(last -> last.get() < oldestMs));
        byTopic.values().removeIf(Map::isEmpty);
        total.set(byTopic.values().stream().mapToInt(Map::size).sum());
    }

    void forget(String topic) {
        byTopic.remove(topic);
    }
}
