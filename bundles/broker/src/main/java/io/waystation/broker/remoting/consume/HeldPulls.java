package io.waystation.broker.remoting.consume;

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
 * Pulls that wait for messages, by queue. One caller looks for those whose time is over; no thread
 * and no timer of their own. Thread-safe.
 */
final class HeldPulls {
    static final int PULLS_MAX = 100_000;

    private final NodeClock clock;
    private final Map<Long, List<Held>> byQueue = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();

    /**
     * @param offset before which nothing is that it wants
     */
    record Held(Pull pull, long offset) {}

    HeldPulls(NodeClock clock) {
        this.clock = clock;
    }

    /**
     * Holds a pull. The caller looks at the queue again afterwards: a message may have come
     * between.
     *
     * @return false when there are too many, or its time is over
     */
    boolean hold(Held held) {
        if (held.pull.untilNs() - clock.monotonicNs() <= 0) {
            return false;
        }
        if (count.incrementAndGet() > PULLS_MAX) {
            count.decrementAndGet();
            return false;
        }
        byQueue.compute(
                held.pull.queueName(),
                (queue, list) -> {
                    List<Held> pulls = list == null ? new ArrayList<>(2) : list;
                    pulls.add(held);
                    return pulls;
                });
        return true;
    }

    /** Takes all pulls of a queue out, for the caller to answer or hold again. */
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

    /** Takes the pulls out whose time is over or whose client is gone. */
    void expire(Consumer<Held> expired) {
        long now = clock.monotonicNs();
        take(held -> held.pull.untilNs() - now <= 0 || !held.pull.channel().isOpen())
                .forEach(expired);
    }

    /** Takes those pulls out of all queues, for the caller to answer or hold again. */
    List<Held> take(Predicate<Held> which) {
        List<Held> taken = new ArrayList<>();
        for (Long queue : byQueue.keySet()) {
            byQueue.computeIfPresent(
                    queue,
                    (name, pulls) -> {
                        for (Iterator<Held> each = pulls.iterator(); each.hasNext(); ) {
                            Held held = each.next();
                            if (which.test(held)) {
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

    /** Takes every pull out. */
    void drain(Consumer<Held> each) {
        for (Long queue : byQueue.keySet()) {
            take(queue).forEach(each);
        }
    }

    int count() {
        return count.get();
    }
}
