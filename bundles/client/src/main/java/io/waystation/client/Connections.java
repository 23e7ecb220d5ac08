package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

import javax.net.ssl.SSLException;

/**
 * One connection per server, opened when first needed and again after it was lost; where none could
 * be opened just now, calls fail at once instead of waiting again. Methods: any thread, none
 * blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Connections {

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RemotingClient client;
    private final int connectTimeoutMs;
    private final BiConsumer<String, RemotingChannel> onOpen;
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();

    /**
     * @param onOpen is told of each new connection on its I/O thread, before anything is sent on it
     */
    Connections(
            RemotingClient client,
            int connectTimeoutMs,
            BiConsumer<String, RemotingChannel> onOpen) {
        this.client = client;
        this.connectTimeoutMs = connectTimeoutMs;
        this.onOpen = onOpen;
    }

    /** Sends a request; the response is the caller's to release. */
    CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, long timeoutMs) {
        CompletableFuture<RemotingChannel> opening = slot(address).channel();
        if (opening.isDone() && !opening.isCompletedExceptionally()) {
            return opening.join().call(request, timeoutMs);
        }
        long startNs = System.nanoTime();
        CompletableFuture<RemotingCommand> answer = new CompletableFuture<>();
        opening.whenComplete(
                (channel, failure) -> {
                    if (failure != null) {
                        request.release();
                        answer.completeExceptionally(failure);
                        return;
                    }
                    long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
                    channel.call(request, Math.max(1, timeoutMs - waitedMs))
                            .whenComplete((response, lost) -> pass(response, lost, answer));
                });
        return answer;
    }

    private static void pass(
            @Nullable RemotingCommand response,
            @Nullable Throwable failure,
            CompletableFuture<RemotingCommand> to) {
        if (response == null) {
            to.completeExceptionally(failure == null ? new IllegalStateException() : failure);
        } else if (!to.complete(response)) {
            response.release();
        }
    }

    /**
     * Sends a request and reads its response, which is released then.
     *
     * @param read may throw {@link io.waystation.wire.WireException}; the future then fails, as for
     *     everything else, with {@link WaystationException}
     */
    <T> CompletableFuture<T> ask(
            String address,
            RemotingCommand request,
            long timeoutMs,
            Function<RemotingCommand, T> read) {
        return call(address, request, timeoutMs)
                .handle(
                        (response, failure) -> {
                            if (failure != null) {
                                throw Failures.of(failure);
                            }
                            try {
                                return read.apply(response);
                            } catch (RuntimeException e) {
                                throw Failures.of(e);
                            } finally {
                                response.release();
                            }
                        });
    }

    /** {@link #ask} where success is the only good answer. */
    <T> CompletableFuture<T> askForSuccess(
            String address,
            RemotingCommand request,
            long timeoutMs,
            Function<RemotingCommand, T> read) {
        return ask(address, request, timeoutMs, response -> read.apply(succeeded(response)));
    }

    static RemotingCommand succeeded(RemotingCommand response) {
        if (response.code() != ResponseCode.SUCCESS) {
            throw Failures.of(response);
        }
        return response;
    }

    /** Sends a request that gets no answer; dropped where no connection is open. */
    void sendOneWay(String address, RemotingCommand request) {
        CompletableFuture<RemotingChannel> opening = slot(address).channel();
        if (opening.isDone() && !opening.isCompletedExceptionally()) {
            opening.join().sendOneWay(request);
        } else {
            request.release();
        }
    }

    /**
     * Closes the connection to a server, opened or not: what waits for it fails, the next call
     * opens a new one.
     */
    void drop(String address) {
        Slot slot = slots.get(address);
        if (slot != null) {
            slot.drop();
        }
    }

    private static String tlsProblem(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : failure.getCause();
        return cause instanceof SSLException ? ": " + cause.getMessage() : "";
    }

    private Slot slot(String address) {
        Slot known = slots.get(address);
        return known == null ? slots.computeIfAbsent(address, Slot::new) : known;
    }

    /** The connection to one server. */
    private final class Slot {

        private final String address;
        private @Nullable CompletableFuture<RemotingChannel> opening;
        private long failedNs;

        Slot(String address) {
            this.address = address;
        }

        synchronized CompletableFuture<RemotingChannel> channel() {
            CompletableFuture<RemotingChannel> current = opening;
            if (current == null || isStale(current)) {
                current = open();
                opening = current;
            }
            return current;
        }

        private boolean isStale(CompletableFuture<RemotingChannel> current) {
            if (!current.isDone()) {
                return false;
            }
            return current.isCompletedExceptionally()
                    ? System.nanoTime() - failedNs > RETRY_NS
                    : !current.join().isOpen();
        }

        private CompletableFuture<RemotingChannel> open() {
            CompletableFuture<RemotingChannel> opened = new CompletableFuture<>();
            client.connect(Addresses.parse(address), connectTimeoutMs)
                    .whenComplete(
                            (channel, failure) -> {
                                if (failure != null) {
                                    failed();
                                    opened.completeExceptionally(unconnected(failure));
                                } else if (opened.isDone()) {
                                    channel.close();
                                } else {
                                    onOpen.accept(address, channel);
                                    if (!opened.complete(channel)) {
                                        channel.close();
                                    }
                                }
                            });
            return opened;
        }

        private synchronized void failed() {
            failedNs = System.nanoTime();
        }

        private WaystationException unconnected(@Nullable Throwable cause) {
            return new WaystationException(
                    Failure.UNAVAILABLE,
                    WaystationException.NO_RESPONSE,
                    "no connection to " + address + tlsProblem(cause),
                    cause);
        }

        void drop() {
            CompletableFuture<RemotingChannel> current;
            synchronized (this) {
                current = opening;
                opening = null;
            }
            if (current != null && !current.completeExceptionally(unconnected(null))) {
                current.thenAccept(RemotingChannel::close);
            }
        }
    }
}
