package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.body.MessageQueue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends requests to the current master of a queue's broker group. Thread-safe; no method blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class MasterCalls {

    private final ClientCore core;

    MasterCalls(ClientCore core) {
        this.core = core;
    }

    /**
     * Sends a request to the queue's master without retrying. Any failure other than {@link
     * Failure#REFUSED} also triggers a refresh of the topic's route.
     */
    <T> CompletableFuture<T> invokeOnce(
            MessageQueue queue,
            Supplier<RemotingCommand> request,
            long timeoutMs,
            Function<RemotingCommand, T> read) {
        CompletableFuture<T> result =
                core.routes()
                        .get(queue.topic())
                        .thenCompose(route ->
                                core.brokers()
                                        .invoke(
                                                master(route, queue),
                                                request.get(),
                                                timeoutMs,
                                                read));
        return result.whenComplete((done, thrown) -> {
            if (thrown != null && Failures.of(thrown).failure() != Failure.REFUSED) {
                core.routes().refreshAfterFailure(queue.topic());
            }
        });
    }

    private static String master(TopicRoute route, MessageQueue queue) {
        String master = route.master(queue.brokerName());
        if (master == null) {
            throw new WaystationException(
                    Failure.UNAVAILABLE, "no master of " + queue.brokerName() + " now");
        }
        return master;
    }

    /**
     * Sends a request to the queue's master, and fails unless the response reports success. The
     * request is retried while the master is unavailable or overloaded, up to the call timeout. A
     * request that may have been applied is not retried.
     */
    <T> CompletableFuture<T> invokeWithRetry(
            MessageQueue queue,
            Supplier<RemotingCommand> request,
            Function<RemotingCommand, T> read) {
        CompletableFuture<T> result = new CompletableFuture<>();
        new Attempts<>(queue, request, read, result).start();
        return result;
    }

    private final class Attempts<T> {
        private final MessageQueue queue;
        private final Supplier<RemotingCommand> request;
        private final Function<RemotingCommand, T> read;
        private final CompletableFuture<T> result;
        private final int timeoutMs = core.options().callTimeoutMs();
        private final long deadlineNs =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        private int failures;

        Attempts(
                MessageQueue queue,
                Supplier<RemotingCommand> request,
                Function<RemotingCommand, T> read,
                CompletableFuture<T> result) {
            this.queue = queue;
            this.request = request;
            this.read = read;
            this.result = result;
        }

        void start() {
            invokeOnce(
                            queue,
                            request,
                            timeoutMs,
                            response -> read.apply(Connections.requireSuccess(response)))
                    .whenComplete((value, thrown) -> {
                        if (thrown == null) {
                            result.complete(value);
                        } else {
                            failed(Failures.of(thrown));
                        }
                    });
        }

        private void failed(WaystationException failure) {
            boolean isFinal =
                    failure.failure() != Failure.UNAVAILABLE
                            && failure.failure() != Failure.OVERLOADED;
            if (isFinal || core.isClosed() || deadlineNs - System.nanoTime() <= 0) {
                result.completeExceptionally(failure);
            } else {
                failures++;
                core.schedule(
                        this::start, ClientCore.backoffMs(failures, ClientCore.BACKOFF_MS_MAX));
            }
        }
    }
}
