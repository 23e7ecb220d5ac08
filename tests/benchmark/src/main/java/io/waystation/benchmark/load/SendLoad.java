package io.waystation.benchmark.load;

import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sends messages in a given {@link Mode} and counts the acknowledgements. Not thread-safe. */
public final class SendLoad {
    public static final int BODY_BYTES = 1024;

    private final Supplier<Sender> newSender;
    private final List<Sender> senders = new ArrayList<>();
    private final Bodies bodies;
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final Histogram latencies = new ConcurrentHistogram(Outcome.DIGITS);

    /** Creates a load that asks for one sender per thread, and keeps them for later runs. */
    public SendLoad(Supplier<Sender> newSender) {
        this(newSender, Bodies.ONE_KIB);
    }

    public SendLoad(Supplier<Sender> newSender, Bodies bodies) {
        this.newSender = newSender;
        this.bodies = bodies;
    }

    /** Sends for the given duration and returns after the last response arrives. */
    public Outcome run(Mode mode, Duration length) {
        long untilNs = System.nanoTime() + length.toNanos();
        return runUntil(mode, () -> System.nanoTime() >= untilNs);
    }

    /** Like {@link #run}, but ends early rather than overfill a queue that nobody reads. */
    public Outcome runIntoQueue(Mode mode, Duration length) {
        long untilNs = System.nanoTime() + length.toNanos();
        int max = bodies.backlogMax();
        return runUntil(mode, () -> System.nanoTime() >= untilNs || acknowledged.sum() >= max);
    }

    /** Stores at least {@code count} messages, or throws if as many sends fail. */
    public Outcome fill(Mode mode, long count) {
        Outcome outcome =
                runUntil(mode, () -> acknowledged.sum() >= count || failed.sum() >= count);
        if (outcome.acknowledged() < count) {
            throw new IllegalStateException(outcome.failed() + " sends have failed");
        }
        return outcome;
    }

    /** Sends until a condition holds, which all sending threads evaluate before each send. */
    public Outcome runUntil(Mode mode, BooleanSupplier isDone) {
        return switch (mode) {
            case SYNC_1, CONNECT_EACH -> inThreads(1, sender -> send(sender, 1, isDone));
            case SYNC_16 -> inThreads(16, sender -> send(sender, 1, isDone));
            case SYNC_64 -> inThreads(64, sender -> send(sender, 1, isDone));
            case BATCH_10 -> inThreads(1, sender -> send(sender, 10, isDone));
            case BATCH_32 -> inThreads(1, sender -> send(sender, 32, isDone));
            case BATCH_100 -> inThreads(1, sender -> send(sender, 100, isDone));
            case PIPELINED -> inThreads(1, sender -> pipeline(sender, 1_024, isDone));
            case PIPELINED_4096 -> inThreads(1, sender -> pipeline(sender, 4_096, isDone));
            default -> throw new IllegalArgumentException(mode + " is not a send mode");
        };
    }

    private Outcome inThreads(int count, Consumer<Sender> work) {
        while (senders.size() < count) {
            senders.add(newSender.get());
        }
        acknowledged.reset();
        failed.reset();
        latencies.reset();
        long startNs = System.nanoTime();
        try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
            senders.stream()
                    .limit(count)
                    .map(sender -> CompletableFuture.runAsync(() -> work.accept(sender), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        double seconds = (System.nanoTime() - startNs) / 1e9;
        return new Outcome(acknowledged.sum(), failed.sum(), seconds, latencies.copy());
    }

    private void send(Sender sender, int batchSize, BooleanSupplier isDone) {
        while (!isDone.getAsBoolean()) {
            long startNs = System.nanoTime();
            try {
                if (batchSize == 1) {
                    sender.send(bodies.next());
                } else {
                    sender.sendBatch(Stream.generate(bodies::next).limit(batchSize).toList());
                }
                count(true, batchSize, startNs);
            } catch (Exception notAcknowledged) {
                count(false, batchSize, startNs);
            }
        }
    }

    private void pipeline(Sender sender, int inFlightMax, BooleanSupplier isDone) {
        Semaphore window = new Semaphore(inFlightMax);
        while (!isDone.getAsBoolean()) {
            Waits.acquire(window, 1);
            long startNs = System.nanoTime();
            Consumer<Boolean> callback =
                    isStored -> {
                        count(isStored, 1, startNs);
                        window.release();
                    };
            try {
                sender.sendAsync(bodies.next(), callback);
            } catch (Exception notSent) {
                callback.accept(false);
            }
        }
        Waits.acquire(window, inFlightMax);
    }

    private void count(boolean isStored, int messages, long startNs) {
        if (isStored) {
            acknowledged.add(messages);
            latencies.recordValue(System.nanoTime() - startNs);
        } else {
            failed.add(messages);
        }
    }
}
