package io.waystation.benchmark.load;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Reads the same backlog with a new group in each turn. The time begins at the first message. */
final class BacklogLoad implements Workload {
    private static final int BACKLOG_PER_SECOND = 200_000;

    private final TopicDriver driver;
    private final boolean isPop;
    private int backlog;
    private Runnable stop = () -> {};

    BacklogLoad(TopicDriver driver, boolean isPop) {
        this.driver = driver;
        this.isPop = isPop;
    }

    @Override
    public boolean prepare(Duration length) {
        int missing = Workload.backlog(BACKLOG_PER_SECOND, length) - backlog;
        if (missing > 0) {
            new SendLoad(() -> driver.sender(Driver.BACKLOG_TOPIC)).fill(Mode.PIPELINED, missing);
            backlog += missing;
        }
        return missing > 0;
    }

    @Override
    public Outcome run(Duration length) throws Exception {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch left = new CountDownLatch(backlog);
        AtomicLong startNs = new AtomicLong();
        Consumer<byte[]> listener =
                _ -> {
                    if (first.getCount() > 0) {
                        startNs.compareAndSet(0, System.nanoTime());
                        first.countDown();
                    }
                    left.countDown();
                };
        stop =
                isPop
                        ? driver.pop(Driver.BACKLOG_TOPIC, listener)
                        : driver.subscribe(Driver.BACKLOG_TOPIC, listener);
        Waits.await(first);
        left.await(length.toNanos(), TimeUnit.NANOSECONDS);
        return Outcome.since(startNs.get(), backlog - left.getCount());
    }

    @Override
    public void cleanUp() {
        stop.run();
    }
}
