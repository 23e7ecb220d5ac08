package io.waystation.broker.remoting.consume;

import io.waystation.spi.env.NodeClock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Requests by POP of members whose zone is not served. They are told that there is nothing, when
 * their time is over or their turn comes, and ask again. Thread-safe.
 */
final class StandbyPops {
    private static final int POPS_MAX = 100_000;

    private final NodeClock clock;

    /** Under the lock of this. */
    private final List<Waiting> all = new ArrayList<>();

    private record Waiting(PendingPop pop, long untilNs) {}

    StandbyPops(NodeClock clock) {
        this.clock = clock;
    }

    void add(PendingPop pop) {
        long waitNs = TimeUnit.MILLISECONDS.toNanos(pop.wanted().waitMs());
        boolean isHeld = false;
        synchronized (this) {
            if (waitNs > 0 && all.size() < POPS_MAX) {
                isHeld = all.add(new Waiting(pop, clock.monotonicNs() + waitNs));
            }
        }
        if (!isHeld) {
            pop.nothing(waitNs > 0);
        }
    }

    /** To be called often. */
    void look() {
        long nowNs = clock.monotonicNs();
        answer(each -> each.untilNs - nowNs <= 0 || !each.pop.isKeptOut());
    }

    /** Nobody waits any longer. */
    void close() {
        answer(each -> true);
    }

    private void answer(Predicate<Waiting> which) {
        List<Waiting> over = new ArrayList<>();
        synchronized (this) {
            all.removeIf(each -> which.test(each) && over.add(each));
        }
        over.forEach(each -> each.pop.nothing(false));
    }
}
