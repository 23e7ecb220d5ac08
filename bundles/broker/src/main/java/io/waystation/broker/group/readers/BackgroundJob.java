package io.waystation.broker.group.readers;

import io.waystation.broker.group.command.CommandDispatcher;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a computation that grows with the number of readers outside the group's executor, one at a
 * time, and returns its result there. A failed one has no result. Called on the group's executor.
 */
final class BackgroundJob {
    private final Peers peers;
    private final CommandDispatcher dispatcher;
    private volatile boolean isRunning;
    private volatile boolean isCancelled;

    BackgroundJob(Peers peers, CommandDispatcher dispatcher) {
        this.peers = peers;
        this.dispatcher = dispatcher;
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Thread-safe. */
    boolean isCancelled() {
        return isCancelled;
    }

    /** Discards all later results. */
    void cancel() {
        isCancelled = true;
    }

    <T> void start(Supplier<T> work, Consumer<T> receiver) {
        isRunning = true;
        if (!peers.runInBackground(() -> run(work, receiver))) {
            isRunning = false;
        }
    }

    private <T> void run(Supplier<T> work, Consumer<T> receiver) {
        boolean hasResult = false;
        try {
            T result = work.get();
            hasResult = true;
            dispatcher.post(() -> deliver(result, receiver), _ -> isRunning = false);
        } finally {
            if (!hasResult) {
                isRunning = false;
            }
        }
    }

    private <T> void deliver(T result, Consumer<T> receiver) {
        isRunning = false;
        if (!isCancelled) {
            receiver.accept(result);
        }
    }
}
