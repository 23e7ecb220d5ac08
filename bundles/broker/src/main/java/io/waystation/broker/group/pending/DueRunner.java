package io.waystation.broker.group.pending;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.DueEntry;
import io.waystation.broker.group.state.DueWindow;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Processes the scheduled or half messages of a {@link DueWindow} as they become due. It works in
 * rounds, and a round does not start until the writes of the previous round are committed. The
 * runner writes nothing while no entry is due. Confined to the group's executor.
 */
final class DueRunner {
    private static final int ROUND_MAX = 128;
    private static final long ROUND_BYTES_MAX = 1 << 20;

    /**
     * Interval of the periodic call to {@link #processDue}. A separate timer is set only for an
     * entry that is due sooner.
     */
    private static final long TICK_MS = 1_000;

    private static final long NOT_ARMED = Long.MAX_VALUE;

    private final DueWindow window;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final PendingListener listener;
    private final Action action;
    private final Runnable wake;

    private boolean isRoundInFlight;
    private long armedMs = NOT_ARMED;

    /** The operation to run for each due entry. */
    interface Action {
        /**
         * The return value of {@link #run} for an entry that cannot be processed. The entry is
         * skipped until a node next becomes master.
         */
        long SKIPPED = -1;

        /**
         * Processes one due entry.
         *
         * @return the approximate number of bytes processed, or {@link #SKIPPED}
         */
        long run(DueEntry due);
    }

    /**
     * Creates a runner.
     *
     * @param wake schedules a call to {@link #processDue} if this node is master; may be called at
     *     any time
     */
    DueRunner(
            DueWindow window,
            PendingWriter.Parts parts,
            SerialExecutor executor,
            NodeClock clock,
            Action action,
            Runnable wake) {
        this.window = window;
        this.overlay = parts.overlay();
        this.pipeline = parts.pipeline();
        this.executor = executor;
        this.clock = clock;
        this.listener = parts.listener();
        this.action = action;
        this.wake = wake;
    }

    /**
     * Reloads the due entries from the state table and schedules their processing. Called when this
     * node becomes master.
     */
    void start() {
        window.restart();
        wake.run();
    }

    /**
     * Schedules a round if the records just applied added an entry that is due before all others.
     */
    void wakeIfNewEarliest() {
        if (window.takeHasNewEarliest()) {
            wake.run();
        }
    }

    /**
     * Processes one round of entries that are due, or sets a timer for the next entry. Call it only
     * on the master.
     */
    void processDue() {
        if (isRoundInFlight || pipeline.isFull()) {
            return;
        }
        long nowMs = clock.wallMs();
        List<DueEntry> round = new ArrayList<>();
        long nextMs = NOT_ARMED;
        Iterator<DueEntry> entries = window.iterator();
        while (entries.hasNext() && nextMs == NOT_ARMED) {
            DueEntry due = entries.next();
            if (overlay.hasUnappliedPending(due.position())) {
                continue;
            }
            if (due.timeMs() > nowMs || round.size() == ROUND_MAX) {
                nextMs = due.timeMs();
            } else {
                round.add(due);
            }
        }
        if (!round.isEmpty()) {
            run(round);
        } else if (nextMs < nowMs + TICK_MS) {
            arm(nextMs, nextMs - nowMs);
        }
    }

    private void run(List<DueEntry> round) {
        isRoundInFlight = true;
        try {
            // Start a new batch, because the store time of the open one may precede the due time.
            pipeline.seal();
            long bytes = 0;
            for (int i = 0; i < round.size() && bytes < ROUND_BYTES_MAX; i++) {
                long processed = runOrSetAside(round.get(i));
                if (processed == Action.SKIPPED) {
                    window.remove(round.get(i));
                } else {
                    bytes += processed;
                }
            }
        } catch (RuntimeException e) {
            isRoundInFlight = false;
            throw e;
        }
        pipeline.completeAfterCommit(new RoundCompletion());
    }

    /**
     * Runs the action for one entry. An exception is rethrown, so the remaining due entries wait
     * for the next run. If the entry itself caused the exception, it is first removed from the
     * {@link DueWindow}, the cache of the entries due next, so that the next run does not fail on
     * it again.
     */
    private long runOrSetAside(DueEntry due) {
        try {
            return action.run(due);
        } catch (RuntimeException e) {
            // Keep the entry after a WaystationException, which indicates a problem with the group
            // or its store rather than with this message.
            if (!(e instanceof WaystationException)) {
                window.remove(due);
                listener.onUnreadable(due.position());
                wake.run();
            }
            throw e;
        }
    }

    private void arm(long timeMs, long delayMs) {
        if (timeMs < armedMs) {
            armedMs = timeMs;
            executor.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), this::fire);
        }
    }

    private void fire() {
        armedMs = NOT_ARMED;
        wake.run();
    }

    private final class RoundCompletion implements Completion {
        @Override
        public void committed() {
            isRoundInFlight = false;
            wake.run();
        }

        @Override
        public void refused(Refusal refusal) {
            // The entries are processed again at the next tick, or by the next master.
            isRoundInFlight = false;
        }
    }
}
