package io.waystation.broker.group.pending;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusable;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.DueEntry;
import io.waystation.broker.group.state.TimerIndex;
import io.waystation.spi.env.SerialExecutor;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Runs the searches of recalls and cancellations in turns. They share one task in the executor's
 * queue, so another command waits for one turn however many they are. Confined to the group's
 * executor.
 */
final class TimerSearches {
    private static final int WAITING_MAX = 65_536;

    /** The work of one turn, in rows. Skipping a block counts as one. */
    private static final int TURN_ROWS = 2_048;

    /** What a search costs besides its rows: it opens the table and may read a message. */
    private static final int SEARCH_ROWS = 64;

    private static final int IDLE_TICKS_MAX = 600;

    private final TimerIndex index;
    private final SerialExecutor executor;
    private final CommandDispatcher dispatcher;
    private final Queue<Request> waiting = new ArrayDeque<>();
    private boolean isTurnQueued;
    private int rowsLeft;
    private int idleTicks;

    private record Request(
            TimerIndex.Search search, Consumer<List<DueEntry>> result, Refusable refused) {}

    TimerSearches(TimerIndex index, SerialExecutor executor, CommandDispatcher dispatcher) {
        this.index = index;
        this.executor = executor;
        this.dispatcher = dispatcher;
    }

    /** Passes the result to a receiver, which runs as a command, or refuses the search. */
    void add(TimerIndex.Search search, Consumer<List<DueEntry>> result, Refusable refused) {
        if (waiting.size() == WAITING_MAX) {
            refused.refused(Refusal.overloaded());
            return;
        }
        idleTicks = 0;
        waiting.add(new Request(search, result, refused));
        queueTurn();
    }

    void stop(Refusal refusal) {
        while (!waiting.isEmpty()) {
            waiting.remove().refused.refused(refusal);
        }
        index.clear();
    }

    void tick() {
        if (++idleTicks == IDLE_TICKS_MAX) {
            index.clear();
        }
    }

    private void queueTurn() {
        if (!isTurnQueued && !waiting.isEmpty()) {
            isTurnQueued = executor.execute(this::runTurn);
        }
    }

    private void runTurn() {
        isTurnQueued = false;
        rowsLeft = TURN_ROWS;
        try {
            while (rowsLeft > 0 && !waiting.isEmpty()) {
                Request request = waiting.remove();
                dispatcher.run(() -> advance(request), request.refused);
            }
        } finally {
            queueTurn();
        }
    }

    private void advance(Request request) {
        TimerIndex.Search search = request.search;
        while (rowsLeft > 0 && !search.isFinished()) {
            rowsLeft -= 1 + search.step();
        }
        rowsLeft -= SEARCH_ROWS;
        if (search.isFinished()) {
            rowsLeft -= SEARCH_ROWS * Math.max(0, search.found().size() - 1);
            request.result.accept(search.found());
        } else {
            // A long search must not hold up the short ones behind it.
            waiting.add(request);
        }
    }
}
