package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.CheckClientConfig;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

import javax.net.ssl.SSLException;

/**
 * A pool with one connection per server. A connection is opened on first use and reopened after it
 * is lost. For a short time after a failed connection attempt, calls to that server fail
 * immediately. Thread-safe; no method blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Connections {

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RemotingClient client;
    private final int connectTimeoutMs;
    private final @Nullable String zone;
    private final BiConsumer<String, RemotingChannel> onOpen;
    private final Consumer<String> onUnreachable;
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();

    /**
     * Creates an empty connection pool.
     *
     * @param onOpen called for each new connection on its I/O thread, before anything is sent on
     *     the connection
     * @param onUnreachable called when a connection cannot be opened, before its calls fail
     */
    Connections(
            RemotingClient client,
            ClientOptions options,
            BiConsumer<String, RemotingChannel> onOpen,
            Consumer<String> onUnreachable) {
        this.onUnreachable = onUnreachable;
        this.client = client;
        connectTimeoutMs = options.connectTimeoutMs();
        zone = options.zone();
        this.onOpen = onOpen;
    }

    /** Sends a request. The caller must release the response. */
    CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, long timeoutMs) {
        request.addIfPresent(RouteRequestHeader.ZONE_NAME, zone);
        CompletableFuture<RemotingChannel> opening = slot(address).channel();
        if (opening.isDone() && !opening.isCompletedExceptionally()) {
            return opening.join().call(request, timeoutMs);
        }
        long startNs = System.nanoTime();
        CompletableFuture<RemotingCommand> result = new CompletableFuture<>();
        opening.whenComplete((channel, failure) -> {
            if (failure != null) {
                request.release();
                result.completeExceptionally(failure);
                return;
            }
            long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            channel.call(request, Math.max(1, timeoutMs - waitedMs))
                    .whenComplete((response, error) -> completeOrRelease(response, error, result));
        });
        return result;
    }

    private static void completeOrRelease(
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
     * Sends a request, decodes the response and releases it. If the future fails, the cause is
     * always a {@link WaystationException}.
     *
     * @param read decodes the response; may throw {@link io.waystation.wire.WireException}
     */
    <T> CompletableFuture<T> invoke(
            String address,
            RemotingCommand request,
            long timeoutMs,
            Function<RemotingCommand, T> read) {
        return call(address, request, timeoutMs)
                .handle((response, failure) -> {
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

    /**
     * Sends a request like {@link #invoke}, and fails unless the response code is {@code SUCCESS}.
     */
    <T> CompletableFuture<T> invokeForSuccess(
            String address,
            RemotingCommand request,
            long timeoutMs,
            Function<RemotingCommand, T> read) {
        return invoke(
                address, request, timeoutMs, response -> read.apply(requireSuccess(response)));
    }

    static RemotingCommand requireSuccess(RemotingCommand response) {
        if (response.code() != ResponseCode.SUCCESS) {
            throw Failures.of(response);
        }
        return response;
    }

    /** Sends a one-way request. The request is dropped if no connection is open. */
    void sendOneWay(String address, RemotingCommand request) {
        CompletableFuture<RemotingChannel> opening = slot(address).channel();
        if (opening.isDone() && !opening.isCompletedExceptionally()) {
            opening.join().sendOneWay(request);
        } else {
            request.release();
        }
    }

    /**
     * Closes the connection to a server, even if it is still being opened. Pending requests fail,
     * and the next call opens a new connection.
     */
    void disconnect(String address) {
        Slot slot = slots.get(address);
        if (slot != null) {
            slot.disconnect();
        }
    }

    /**
     * Closes the connection to a server unless the server responds to a request within the connect
     * timeout. Any response will do, even a refusal.
     */
    void disconnectIfSilent(String address) {
        Slot slot = slots.get(address);
        RemotingChannel open = slot == null ? null : slot.openChannel();
        if (open == null) {
            // An attempt to connect has the same timeout.
            return;
        }
        // Every client may send this request, and it changes nothing.
        byte[] probe =
                new CheckClientConfig("", "", SubscriptionData.of("", "*", "TAG", 0)).encode();
        open.call(
                        RemotingCommand.request(RequestCode.CHECK_CLIENT_CONFIG).withBody(probe),
                        connectTimeoutMs)
                .whenComplete((response, failure) -> {
                    if (response == null) {
                        open.close();
                    } else {
                        response.release();
                    }
                });
    }

    private static String tlsProblem(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : failure.getCause();
        return cause instanceof SSLException ? ": " + cause.getMessage() : "";
    }

    private Slot slot(String address) {
        Slot existing = slots.get(address);
        return existing == null ? slots.computeIfAbsent(address, Slot::new) : existing;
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

        synchronized @Nullable RemotingChannel openChannel() {
            CompletableFuture<RemotingChannel> current = opening;
            return current != null && current.isDone() && !current.isCompletedExceptionally()
                    ? current.join()
                    : null;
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
                    .whenComplete((channel, failure) -> {
                        if (failure != null) {
                            failed();
                            onUnreachable.accept(address);
                            opened.completeExceptionally(connectFailure(failure));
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

        private WaystationException connectFailure(@Nullable Throwable cause) {
            return new WaystationException(
                    Failure.UNAVAILABLE,
                    WaystationException.NO_RESPONSE,
                    "no connection to " + address + tlsProblem(cause),
                    cause);
        }

        void disconnect() {
            CompletableFuture<RemotingChannel> current;
            synchronized (this) {
                current = opening;
                opening = null;
            }
            if (current != null && !current.completeExceptionally(connectFailure(null))) {
                current.thenAccept(RemotingChannel::close);
            }
        }
    }
}
