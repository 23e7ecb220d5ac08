package io.waystation.broker.rate;

import io.waystation.broker.acl.RequestSignatures;
import io.waystation.broker.group.format.Names;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.RateLimit;
import io.waystation.internal.access.RateLimit.Kind;
import io.waystation.internal.status.RateLimitCounts;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the rate limit of a request, and keeps the timers of the requests that wait. Retry,
 * dead-letter and trace topics are never limited, because clients do not repeat what they send
 * there. Thread-safe and non-blocking.
 */
public final class RateLimits {

    private static final int DELAYED_MAX = 100_000;

    private final ClientAccess access;
    private final NodeClock clock;
    private final SerialExecutor timers;
    private final Set<Delayed> delayed = ConcurrentHashMap.newKeySet();
    private volatile Table table = new Table(List.of(), Map.of(), Set.of());

    private record Key(Kind kind, String name, String topic) {}

    private record Table(
            List<RateLimit> source, Map<Key, RateLimiter> limiters, Set<String> senders) {}

    /** A waiting request. It is not a record, because it must compare by identity. */
    private static final class Delayed {
        final Runnable cancel;

        Delayed(Runnable cancel) {
            this.cancel = cancel;
        }
    }

    public RateLimits(ClientAccess access, NodeClock clock, SerialExecutor timers) {
        this.access = access;
        this.clock = clock;
        this.timers = timers;
    }

    /** Returns the most specific limit of a send to a topic, or null if it has none. */
    public @Nullable RateLimiter ofSend(
            RemotingChannel channel, RemotingCommand request, String topic) {
        String user = limitedSender(channel.certificateUser(), request);
        return user == null || isExempt(topic) ? null : ofSender(user, topic);
    }

    /** Returns the client user of a request, or null if none of the send limits can apply to it. */
    public @Nullable String limitedSender(String certificateUser, RemotingCommand request) {
        Set<String> senders = table().senders;
        if (senders.isEmpty()) {
            return null;
        }
        String user =
                Objects.requireNonNullElse(
                        RequestSignatures.senderOf(certificateUser, request), "");
        boolean isCovered = senders.contains(user) || senders.contains(RateLimit.ANY);
        return isCovered && !user.equals(ClientAccess.NODE_USER) ? user : null;
    }

    /** Returns the most specific limit of a user in a topic or JMS destination, or null. */
    public @Nullable RateLimiter ofSender(String user, String topic) {
        Map<Key, RateLimiter> limiters = table().limiters;
        RateLimiter own = find(limiters, Kind.SEND, user, topic);
        return own == null ? find(limiters, Kind.SEND, RateLimit.ANY, topic) : own;
    }

    /** Returns the most specific limit of a consumer group in a topic, or null if it has none. */
    @Nullable RateLimiter ofConsumer(String group, String topic) {
        Map<Key, RateLimiter> limiters = table().limiters;
        return limiters.isEmpty() || isExempt(topic)
                ? null
                : find(limiters, Kind.CONSUME, group, topic);
    }

    private static boolean isExempt(String topic) {
        return Names.isRetry(topic) || Names.isDeadLetter(topic) || topic.equals(Names.TRACE_TOPIC);
    }

    private static @Nullable RateLimiter find(
            Map<Key, RateLimiter> limiters, Kind kind, String name, String topic) {
        RateLimiter exact = limiters.get(new Key(kind, name, topic));
        return exact == null ? limiters.get(new Key(kind, name, RateLimit.ANY)) : exact;
    }

    /** Applies changed limits to the limiters. Every lookup does this too. */
    void refresh() {
        Table _ = table();
    }

    @SuppressWarnings("ReferenceEquality") // The list is replaced whenever it changes.
    private Table table() {
        Table current = table;
        return current.source == access.rateLimits() ? current : reload();
    }

    private synchronized Table reload() {
        List<RateLimit> source = access.rateLimits();
        Map<Key, RateLimiter> deleted = new HashMap<>(table.limiters);
        Map<Key, RateLimiter> limiters = new HashMap<>();
        Set<String> senders = new HashSet<>();
        for (RateLimit limit : source) {
            Key key = new Key(limit.kind(), limit.name(), limit.topic());
            RateLimiter limiter = deleted.remove(key);
            if (limiter == null) {
                limiter = new RateLimiter(limit.messagesPerSecond(), clock);
            }
            limiter.setRate(limit.messagesPerSecond());
            limiters.put(key, limiter);
            if (limit.kind() == Kind.SEND) {
                senders.add(limit.name());
            }
        }
        // Release the connections that still wait for a deleted limit.
        deleted.values().forEach(limiter -> limiter.setRate(Integer.MAX_VALUE));
        Table next = new Table(source, limiters, senders);
        table = next;
        return next;
    }

    NodeClock clock() {
        return clock;
    }

    /** Runs a task on the timer thread after a delay, unless the broker stops first. */
    public void schedule(long delayNs, Runnable task) {
        timers.schedule(delayNs, task);
    }

    /**
     * Continues a waiting request on the timer thread after a delay.
     *
     * @param cancel runs instead if too many requests are waiting or the broker stops
     */
    public void delay(long delayNs, Runnable task, Runnable cancel) {
        if (delayed.size() >= DELAYED_MAX) {
            cancel.run();
            return;
        }
        Delayed request = new Delayed(cancel);
        delayed.add(request);
        timers.schedule(
                delayNs,
                () -> {
                    if (delayed.remove(request)) {
                        task.run();
                    }
                });
    }

    /** Returns the counts of each limit by its key. */
    public Map<String, RateLimitCounts> counts() {
        Map<String, RateLimitCounts> counts = new HashMap<>();
        table().limiters
                .forEach((key, limiter) ->
                        counts.put(RateLimit.key(key.kind, key.name, key.topic), limiter.counts()));
        return counts;
    }

    /** Cancels the waiting requests. Called when the broker stops. */
    public void close() {
        for (Delayed request : List.copyOf(delayed)) {
            if (delayed.remove(request)) {
                request.cancel.run();
            }
        }
    }
}
