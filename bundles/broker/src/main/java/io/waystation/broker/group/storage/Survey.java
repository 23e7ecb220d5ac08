package io.waystation.broker.group.storage;

import io.waystation.internal.status.Holding;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Measures all topics and JMS destinations, in slices that leave most of the group's thread to its
 * clients. Callers share one measurement. Confined to the group's executor.
 */
final class Survey {
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A result is reused for this multiple of the time that it took to measure. */
    private static final int REUSE_FACTOR = 50;

    private static final long REUSE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<Stream<Holding>> source;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final List<Consumer<List<Holding>>> waiting = new ArrayList<>();
    private List<Holding> result = List.of();
    private long expiresNs;

    Survey(Supplier<Stream<Holding>> source, SerialExecutor executor, NodeClock clock) {
        this.source = source;
        this.executor = executor;
        this.clock = clock;
        this.expiresNs = clock.monotonicNs();
    }

    /**
     * Passes on the holdings that may have messages or have a quota, at once if they are recent.
     */
    void request(Consumer<List<Holding>> receiver) {
        long nowNs = clock.monotonicNs();
        if (nowNs - expiresNs < 0) {
            receiver.accept(result);
            return;
        }
        if (waiting.isEmpty()) {
            Iterator<Holding> remaining = source.get().iterator();
            executor.execute(() -> measure(remaining, new ArrayList<>(), nowNs));
        }
        waiting.add(receiver);
    }

    private void measure(Iterator<Holding> remaining, List<Holding> found, long startNs) {
        // An exception leaves nobody waiting, so the next request starts again.
        List<Consumer<List<Holding>>> receivers = List.copyOf(waiting);
        waiting.clear();
        long sliceStartNs = clock.monotonicNs();
        while (remaining.hasNext()) {
            Holding next = remaining.next();
            if (next.bytes() > 0 || next.quotaBytes() > 0 || !next.isMeasured()) {
                found.add(next);
            }
            if (clock.monotonicNs() - sliceStartNs > SLICE_NS) {
                waiting.addAll(receivers);
                executor.schedule(SLICE_NS, () -> measure(remaining, found, startNs));
                return;
            }
        }
        long nowNs = clock.monotonicNs();
        expiresNs = nowNs + Math.min(REUSE_FACTOR * (nowNs - startNs), REUSE_NS_MAX);
        result = found;
        receivers.forEach(receiver -> receiver.accept(found));
    }
}
