package io.waystation.broker.jms.store;

import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Runs reads of committed data on other threads, so that neither a slow disk nor an expensive
 * selector delays the group's executor. Each {@link Lane} runs one read at a time, in the order of
 * submission.
 */
public final class BackgroundReads {
    private final Rows rows;
    private final CommittedRows committed;
    private final BiPredicate<Lane, Runnable> threads;
    private final Runnable wakeUp;
    private final List<Worker> workers = Stream.of(Lane.values()).map(Worker::new).toList();

    /** Separates the reads, so that a quick kind never waits for a slow one. */
    public enum Lane {
        /** Lookups in the index. */
        LOOKUP,

        /** The first slice of a scan, which is all that a short queue needs. */
        SHORT,

        /** The further slices of scans. */
        LONG
    }

    /** A read that waits for its turn. */
    public interface Job {
        /**
         * Called on the group's executor when it is the job's turn. The read will see all changes
         * made before this call, and possibly later ones.
         *
         * @return null if the read is no longer needed
         */
        @Nullable Read begin();
    }

    /** The part of a job that runs on another thread. */
    public interface Read {
        /** Does a bounded amount of work, and returns what to run on the group's executor. */
        Runnable run(CommittedRows committed);
    }

    /**
     * Creates the lanes.
     *
     * @param threads runs a task on the thread of a lane, and returns false if it cannot
     * @param wakeUp requests a call of {@link #complete}; must be thread-safe
     */
    public BackgroundReads(Rows rows, BiPredicate<Lane, Runnable> threads, Runnable wakeUp) {
        this.rows = rows;
        this.committed = rows.committed();
        this.threads = threads;
        this.wakeUp = wakeUp;
    }

    public void submit(Lane lane, Job job) {
        for (Worker worker : workers) {
            if (worker.lane == lane) {
                worker.waiting.add(job);
            }
        }
    }

    /** Applies the results of finished reads. Throws what a read has thrown. */
    public void complete() {
        for (Worker worker : workers) {
            worker.complete();
        }
    }

    /** Starts the next job of each idle lane. The caller must flush the rows afterwards. */
    public void start() {
        for (Worker worker : workers) {
            worker.start();
        }
    }

    private final class Worker {
        private final Lane lane;
        private final Queue<Job> waiting = new ArrayDeque<>();
        private volatile @Nullable Runnable result;
        private boolean isBusy;

        Worker(Lane lane) {
            this.lane = lane;
        }

        void complete() {
            Runnable finished = result;
            if (finished != null) {
                result = null;
                isBusy = false;
                finished.run();
                rows.checkpoint();
            }
        }

        void start() {
            while (!isBusy && !waiting.isEmpty()) {
                Read read = waiting.remove().begin();
                if (read != null) {
                    isBusy = true;
                    rows.afterCommit(() -> execute(read));
                }
            }
        }

        private void execute(Read read) {
            if (!threads.test(lane, () -> run(read))) {
                fail(
                        new WaystationException(
                                WaystationException.Category.RETRY,
                                "The thread that scans JMS queues is not available"));
            }
        }

        private void run(Read read) {
            try {
                finish(read.run(committed));
            } catch (RuntimeException e) {
                fail(e);
            } catch (Error e) {
                fail(new IllegalStateException("A scan of a JMS queue failed", e));
            }
        }

        private void fail(RuntimeException cause) {
            finish(() -> {
                throw cause;
            });
        }

        private void finish(Runnable outcome) {
            result = outcome;
            wakeUp.run();
        }
    }
}
