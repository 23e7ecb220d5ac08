package io.waystation.benchmark.load;

import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends at a fixed rate to a waiting consumer. Latency is measured from the scheduled send time,
 * which avoids coordinated omission when the server slows the sender.
 */
final class LatencyLoad implements Workload {
    private static final Duration INTERVAL = Duration.ofSeconds(1).dividedBy(2_000);

    private final Histogram latencies = new ConcurrentHistogram(Outcome.DIGITS);
    private final Semaphore ended = new Semaphore(0);
    private final Sender sender;
    private final Runnable stop;

    LatencyLoad(TopicDriver driver) throws Exception {
        sender = driver.sender(Driver.LATENCY_TOPIC);
        stop =
                driver.subscribe(
                        Driver.LATENCY_TOPIC,
                        body -> {
                            latencies.recordValue(
                                    System.nanoTime() - ByteBuffer.wrap(body).getLong());
                            ended.release();
                        });
    }

    @Override
    public Outcome run(Duration length) throws Exception {
        latencies.reset();
        ended.drainPermits();
        LongAdder failed = new LongAdder();
        int count = (int) length.dividedBy(INTERVAL);
        long startNs = System.nanoTime();
        for (int i = 0; i < count; i++) {
            long dueNs = startNs + i * INTERVAL.toNanos();
            while (System.nanoTime() < dueNs) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            byte[] body = Bodies.ONE_KIB.next().clone();
            ByteBuffer.wrap(body).putLong(dueNs);
            sender.sendAsync(
                    body,
                    isStored -> {
                        if (!isStored) {
                            failed.increment();
                            ended.release();
                        }
                    });
        }
        Waits.acquire(ended, count);
        double seconds = (System.nanoTime() - startNs) / 1e9;
        return new Outcome(latencies.getTotalCount(), failed.sum(), seconds, latencies.copy());
    }

    @Override
    public void close() {
        stop.run();
    }
}
