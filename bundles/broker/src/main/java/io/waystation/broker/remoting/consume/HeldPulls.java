package io.waystation.broker.remoting.consume;

import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.env.NodeClock;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Long-polling pulls that wait for messages, indexed by queue. Has no thread or timer: the owner
 * calls {@link #expire} periodically. Thread-safe.
 */
final class HeldPulls {
    static final int PULLS_MAX = 100_000;
    static final SharedLimit LIMIT =
            new SharedLimit(
                    "waiting pulls", PULLS_MAX, "Stop idle consumers, or use fewer queues.");

    private final NodeClock clock;
    private final Runnable onHold;
    private final Map<Long, List<Held>> byQueue = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();

    /**
     * A waiting pull.
     *
     * @param offset the offset at which to resume; no earlier message matches the pull's filter
     */
    record Held(Pull pull, long offset) {}

    /** Creates an empty set, which calls {@code onHold} after it has added a pull. */
    HeldPulls(NodeClock clock, Runnable onHold) {
        this.clock = clock;
        this.onHold = onHold;
    }

    /**
     * Holds a pull. The caller must check the queue again afterwards, because a message may have
     * arrived in between.
     *
     * @return false if too many pulls are held or the pull has timed out
     */
    boolean hold(Held held) {
        if (held.pull.deadlineNs() - clock.monotonicNs() <= 0) {
            return false;
        }
        if (count.incrementAndGet() > PULLS_MAX) {
            count.decrementAndGet();
            return false;
        }
        byQueue.compute(
                held.pull.queueKey(),
                (queue, list) -> {
                    List<Held> pulls = list == null ? new ArrayList<>(2) : list;
                    pulls.add(held);
                    return pulls;
                });
        onHold.run();
        return true;
    }

    /**
     * Removes and returns all pulls of a queue. The caller must respond to them or hold them again.
     */
    List<Held> take(long queue) {
        if (count.get() == 0) {
            return List.of();
        }
        List<Held> taken = byQueue.remove(queue);
        if (taken == null) {
            return List.of();
        }
        count.addAndGet(-taken.size());
        return taken;
    }

    /**
     * Removes the pulls that have timed out or whose client has disconnected, and passes them to
     * the callback.
     */
    void expire(Consumer<Held> expired) {
        long now = clock.monotonicNs();
        take(held -> held.pull.deadlineNs() - now <= 0 || !held.pull.channel().isOpen())
                .forEach(expired);
    }

    /**
     * Removes and returns the matching pulls of all queues. The caller must respond to them or hold
     * them again.
     */
    List<Held> take(Predicate<Held> condition) {
        List<Held> taken = new ArrayList<>();
        for (Long queue : byQueue.keySet()) {
            byQueue.computeIfPresent(
                    queue,
                    (name, pulls) -> {
                        for (Iterator<Held> each = pulls.iterator(); each.hasNext(); ) {
                            Held held = each.next();
                            if (condition.test(held)) {
                                each.remove();
                                taken.add(held);
                            }
                        }
                        return pulls.isEmpty() ? null : pulls;
                    });
        }
        count.addAndGet(-taken.size());
        return taken;
    }

    /** Removes all pulls and passes them to the callback. */
    void drain(Consumer<Held> each) {
        for (Long queue : byQueue.keySet()) {
            take(queue).forEach(each);
        }
    }

    int count() {
        return count.get();
    }
}
