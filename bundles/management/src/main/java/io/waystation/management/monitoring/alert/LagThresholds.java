package io.waystation.management.monitoring.alert;

import io.waystation.client.Admin;
import io.waystation.client.UnknownGroups;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.controller.KeyValues;
import io.waystation.internal.access.RateLimit;
import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.monitoring.alert.Alarm.Cause;
import io.waystation.management.monitoring.metrics.ConsumerHealth;
import io.waystation.management.security.quota.Quota;
import io.waystation.management.security.quota.StoredQuotas;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.MessageQueue;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Measures the lag of the quotas that have alarm thresholds, and compares it with them. Not
 * thread-safe.
 */
public final class LagThresholds {
    private static final Logger LOG = LoggerFactory.getLogger(LagThresholds.class);

    /** The time after which a poll leaves the remaining quotas to the next one. */
    private static final long POLL_NS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final Lag NO_LAG = new Lag(0, 0);

    private final Supplier<Waystation> client;
    private final InstantSource clock;

    /** The last successful measurement of each quota, so that an outage clears no alarm. */
    private final Map<String, Lag> lags = new HashMap<>();

    private int next;

    private record Lag(long messages, long seconds) {
        Lag atLeast(Lag other) {
            return new Lag(Math.max(messages, other.messages), Math.max(seconds, other.seconds));
        }
    }

    public LagThresholds(Supplier<Waystation> client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
    }

    /** Measures the quotas in turn. Blocks. */
    public void poll(KeyValues shared) {
        List<Quota> quotas = watched(shared);
        lags.keySet().retainAll(quotas.stream().map(Quota::key).collect(Collectors.toSet()));
        long startNs = System.nanoTime();
        for (int i = 0; i < quotas.size() && System.nanoTime() - startNs < POLL_NS_MAX; i++) {
            next = (next + 1) % quotas.size();
            Quota quota = quotas.get(next);
            try {
                UnknownGroups unknown = new UnknownGroups();
                Lag lag = measure(quota, client.get().admin().reportingTo(unknown));
                lags.merge(
                        quota.key(),
                        lag,
                        (last, now) -> unknown.isEmpty() ? now : now.atLeast(last));
            } catch (WaystationException | ManagementException e) {
                LOG.debug("Failed to measure the lag of {}: {}", quota.key(), e.toString());
            }
        }
    }

    private static List<Quota> watched(KeyValues shared) {
        return StoredQuotas.read(shared.withPrefix(StoredQuotas.PREFIX)).stream()
                .filter(Quota::hasThreshold)
                .toList();
    }

    private Lag measure(Quota quota, Admin admin) {
        List<Map.Entry<MessageQueue, ConsumeOffset>> lagging =
                admin.progress(quota.name()).entrySet().stream()
                        .filter(queue ->
                                covers(quota, queue.getKey().topic()) && queue.getValue().lag() > 0)
                        .toList();
        long messages = lagging.stream().mapToLong(queue -> queue.getValue().lag()).sum();
        if (quota.delaySeconds() == 0) {
            return new Lag(messages, 0);
        }
        long nowMs = clock.millis();
        long oldestMs =
                Requests.map(lagging, this::oldestUnreadMs).stream()
                        .filter(timeMs -> timeMs > 0)
                        .reduce(nowMs, Math::min);
        return new Lag(messages, TimeUnit.MILLISECONDS.toSeconds(nowMs - oldestMs));
    }

    private static boolean covers(Quota quota, String topic) {
        return quota.topic().equals(RateLimit.ANY) || quota.topic().equals(topic);
    }

    private long oldestUnreadMs(Map.Entry<MessageQueue, ConsumeOffset> queue) {
        return client.get()
                .puller(Cluster.CONSOLE_GROUP)
                .storeTimeFrom(queue.getKey(), queue.getValue().consumerOffset());
    }

    /**
     * Clears the delay of each group whose quota for all topics replaces the cluster's threshold.
     */
    public static List<ConsumerHealth> withoutOwnDelays(
            KeyValues shared, List<ConsumerHealth> groups) {
        Set<String> exempt =
                watched(shared).stream()
                        .filter(quota ->
                                quota.delaySeconds() > 0 && quota.topic().equals(RateLimit.ANY))
                        .map(Quota::name)
                        .collect(Collectors.toSet());
        return groups.stream()
                .map(each ->
                        exempt.contains(each.group())
                                ? new ConsumerHealth(each.group(), 0, false, each.deadLetters())
                                : each)
                .toList();
    }

    /**
     * Adds the thresholds that are reached to the alarm conditions. A backlog threshold for all
     * topics of a group replaces the cluster's threshold, so that condition is removed.
     */
    public void apply(KeyValues shared, Map<Cause, Long> found) {
        for (Quota quota : watched(shared)) {
            Lag lag = lags.getOrDefault(quota.key(), NO_LAG);
            String of = quota.name() + "@" + quota.topic();
            if (quota.backlogMessages() > 0 && quota.topic().equals(RateLimit.ANY)) {
                found.remove(new Cause("BACKLOG", quota.name()));
            }
            if (quota.backlogMessages() > 0 && lag.messages >= quota.backlogMessages()) {
                found.put(new Cause("TOPIC_BACKLOG", of), lag.messages);
            }
            if (quota.delaySeconds() > 0 && lag.seconds >= quota.delaySeconds()) {
                found.put(new Cause("TOPIC_DELAY", of), lag.seconds);
            }
        }
    }
}
