package io.waystation.broker.jms.queue;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The latest clients that have tried to send to a destination. It is kept in memory only. Not
 * thread-safe.
 */
public final class RecentProducers {
    private static final int COUNT_MAX = 50;
    private static final long KEPT_MS = TimeUnit.HOURS.toMillis(1);

    private final LinkedHashMap<Producer, Long> lastSendMs = new LinkedHashMap<>();

    /** All connections with one client id and user from one host. */
    public record Producer(String clientId, String user, String host) {}

    /**
     * Records a send at a time in epoch milliseconds, and forgets the oldest producer if there are
     * too many.
     */
    public void record(Producer producer, long nowMs) {
        lastSendMs.putLast(producer, nowMs);
        if (lastSendMs.size() > COUNT_MAX) {
            lastSendMs.pollFirstEntry();
        }
    }

    /** Returns the time of each producer's last send within the last hour, the latest first. */
    public Map<Producer, Long> list(long nowMs) {
        lastSendMs.values().removeIf(lastMs -> lastMs < nowMs - KEPT_MS);
        return new LinkedHashMap<>(lastSendMs.reversed());
    }
}
