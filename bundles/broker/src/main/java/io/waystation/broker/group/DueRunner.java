package io.waystation.broker.group;

import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Does what is due in a {@link DueWindow}, in rounds: the next round is not begun before what the
 * last one wrote is committed. Costs nothing while nothing is due. For the executor.
 */
final class DueRunner {
    private static final int ROUND_MAX = 128;
    private static final long ROUND_BYTES_MAX = 1 << 20;

    /**
     * {@link #work} is called as often as this anyway: only what is due before has its own timer.
     */
    private static final long TICK_MS = 1_000;

    private static final long NOT_ARMED = Long.MAX_VALUE;

    private final DueWindow window;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final GroupEvents events;
    private final Action action;
    private final Runnable wake;

    private boolean isUnderWay;
    private long armedMs = NOT_ARMED;

    /** What is to be done about one that is due. */
    interface Action {
        /** Nothing can be done: it is passed over while this mastership lasts. */
        long IMPOSSIBLE = -1;

        /**
         * @return bytes that this took, about, or {@link #IMPOSSIBLE}
         */
        long run(Due due);
    }

    /**
     * @param wake leads to {@link #work} when this node is master; may be called at any time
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
        this.events = parts.events();
        this.action = action;
        this.wake = wake;
    }

    /** Mastership begins. */
    void start() {
        window.restart();
        wake.run();
    }

    /** Something was applied: looks whether it comes first now. */
    void look() {
        if (window.takeIsFirstNew()) {
            wake.run();
        }
    }

    /** Does what is due; the master's. */
    void work() {
        if (isUnderWay || pipeline.isFull()) {
            return;
        }
        long nowMs = clock.wallMs();
        List<Due> round = new ArrayList<>();
        long nextMs = NOT_ARMED;
        Iterator<Due> waiting = window.iterator();
        while (waiting.hasNext() && nextMs == NOT_ARMED) {
            Due due = waiting.next();
            if (overlay.isPendingAhead(due.position())) {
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

    private void run(List<Due> round) {
        isUnderWay = true;
        try {
            // An open batch may have an earlier time than what is due.
            pipeline.seal();
            long bytes = 0;
            for (int i = 0; i < round.size() && bytes < ROUND_BYTES_MAX; i++) {
                long took = runOrSetAside(round.get(i));
                if (took == Action.IMPOSSIBLE) {
                    window.remove(round.get(i));
                } else {
                    bytes += took;
                }
            }
        } catch (RuntimeException e) {
            isUnderWay = false;
            throw e;
        }
        pipeline.completeLater(new RoundEnd());
    }

    /** On a failure the engine abandons the round; the next one runs without the cause. */
    private long runOrSetAside(Due due) {
        try {
            return action.run(due);
        } catch (RuntimeException e) {
            // A WaystationException is about the group or its store, not about this message.
            if (!(e instanceof WaystationException)) {
                window.remove(due);
                events.onUnreadable(due.position());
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

    private final class RoundEnd implements Completion {
        @Override
        public void committed() {
            isUnderWay = false;
            wake.run();
        }

        @Override
        public void refused(Refusal refusal) {
            // Tried again with the next tick, or by the next master.
            isUnderWay = false;
        }
    }
}
