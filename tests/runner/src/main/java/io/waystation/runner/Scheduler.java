package io.waystation.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Runs batches, as many at a time as the cores allow. Not thread-safe. */
final class Scheduler {

    /** Shorter than the life of any node process, so that each one is counted. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final TestJvms jvms;
    private final double cores;
    private final Listener listener;
    private final List<Job> running = new ArrayList<>();
    private boolean isAborted;

    /** Receives the progress, on the thread that calls {@link #run}. */
    interface Listener {
        void finished(Unit unit, Result result, Path log);

        default void ended(Job job) throws IOException {}
    }

    /** Creates a scheduler. With 0 cores, it runs one batch at a time. */
    Scheduler(TestJvms jvms, double cores, Listener listener) {
        this.jvms = jvms;
        this.cores = cores;
        this.listener = listener;
    }

    /** Returns when all batches have run. If this JVM exits earlier, it ends their processes. */
    void run(Collection<Batch> batches, Summary history) throws IOException, InterruptedException {
        List<Batch> waiting = new ArrayList<>(batches);
        // The short tier fails soonest. Then large and long jobs start, and small ones fill gaps.
        waiting.sort(
                Comparator.comparing((Batch batch) -> !batch.suite().equals(Unit.SHORT))
                        .thenComparingDouble(batch -> -batch.cores())
                        .thenComparingDouble(
                                batch -> -history.seconds(batch.suite(), batch.module())));
        Runtime.getRuntime().addShutdownHook(new Thread(this::abort));
        while (!waiting.isEmpty() || !running.isEmpty()) {
            step(waiting);
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private synchronized void step(List<Batch> waiting) throws IOException {
        if (isAborted) {
            return;
        }
        for (Job job : List.copyOf(running)) {
            if (job.poll()) {
                running.remove(job);
                listener.ended(job);
                job.rest().ifPresent(waiting::addFirst);
            }
        }
        for (Batch batch : List.copyOf(waiting)) {
            double used = running.stream().mapToDouble(job -> job.batch().cores()).sum();
            if (running.isEmpty() || used + batch.cores() <= cores) {
                waiting.remove(batch);
                running.add(start(batch));
            }
        }
    }

    /** Halts with the lock held, so that an interrupted class is not recorded as failed. */
    private synchronized void abort() {
        isAborted = true;
        if (!running.isEmpty()) {
            running.forEach(Job::kill);
            Runtime.getRuntime().halt(1);
        }
    }

    private Job start(Batch batch) throws IOException {
        Path logs = Files.createDirectories(jvms.reactor().root().resolve("target/test-logs"));
        String name = batch.suite() + "-" + batch.module().replace('/', '-') + "-";
        return new Job(
                batch,
                jvms.prepare(batch.module(), batch.suite()),
                Files.createTempDirectory(logs, name),
                listener);
    }
}
