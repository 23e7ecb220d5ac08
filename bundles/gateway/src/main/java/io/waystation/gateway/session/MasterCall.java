package io.waystation.gateway.session;

import io.netty.channel.EventLoop;
import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A request that is repeated until a master answers it or its time is over. Confined to the thread
 * of the client's connection.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class MasterCall<T> {
    private static final long TIMEOUT_MS_MAX = 30_000;
    private static final long PAUSE_MS_MIN = 10;
    private static final long PAUSE_MS_MAX = 100;

    /**
     * Limits repeats after an unknown outcome: each may store a duplicate, and the cause may last.
     */
    private static final int DOUBTS_MAX = 3;

    private final MasterLinks links;
    private final long deadlineNs;
    private final Supplier<CompletableFuture<T>> attempt;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private long pauseMs = PAUSE_MS_MIN;
    private int doubts;

    private MasterCall(MasterLinks links, long deadlineNs, Supplier<CompletableFuture<T>> attempt) {
        this.links = links;
        this.deadlineNs = deadlineNs;
        this.attempt = attempt;
    }

    static long deadlineNs(long timeoutMs) {
        return System.nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(Math.clamp(timeoutMs, 0, TIMEOUT_MS_MAX));
    }

    /**
     * Repeats an attempt while it fails with {@code UNAVAILABLE}, {@code BUSY} or {@code IN_DOUBT}.
     */
    static <T> CompletableFuture<T> repeat(
            MasterLinks links, long deadlineNs, Supplier<CompletableFuture<T>> attempt) {
        MasterCall<T> call = new MasterCall<>(links, deadlineNs, attempt);
        call.start();
        return call.result;
    }

    /** Repeats a lookup that needs no request. */
    static <T> CompletableFuture<T> poll(MasterLinks links, long timeoutMs, Supplier<T> lookup) {
        return repeat(
                links,
                deadlineNs(timeoutMs),
                () -> CompletableFuture.completedFuture(lookup.get()));
    }

    /** Repeats a request to one group, and decodes its successful response. */
    static <T> CompletableFuture<T> to(
            MasterLinks links,
            GroupName group,
            long deadlineNs,
            Supplier<RemotingCommand> request,
            Function<RemotingCommand, T> decoder) {
        return repeat(
                links,
                deadlineNs,
                () -> succeeded(links.to(group).call(request, deadlineNs), decoder));
    }

    /** Decodes a successful response, fails on any other, and releases it. */
    static <T> CompletableFuture<T> succeeded(
            CompletableFuture<RemotingCommand> call, Function<RemotingCommand, T> decoder) {
        return call.thenApply(response -> {
            try {
                if (response.code() != ResponseCode.SUCCESS) {
                    throw Failures.of(response);
                }
                return decoder.apply(response);
            } finally {
                response.release();
            }
        });
    }

    private void start() {
        try {
            if (links.isClosed()) {
                throw new ProtocolException(Reason.UNAVAILABLE, "the client's session has ended");
            }
            attempt.get()
                    .whenComplete((value, thrown) -> {
                        if (thrown == null) {
                            result.complete(value);
                        } else {
                            failed(Failures.of(thrown));
                        }
                    });
        } catch (RuntimeException e) {
            failed(Failures.of(e));
        }
    }

    private void failed(ProtocolException failure) {
        boolean isInDoubt = failure.reason() == Reason.IN_DOUBT;
        doubts += isInDoubt ? 1 : 0;
        // A new master is busy until enough replicas are in sync.
        boolean isRepeatable =
                failure.reason() == Reason.UNAVAILABLE
                        || failure.reason() == Reason.BUSY
                        || (isInDoubt && doubts < DOUBTS_MAX);
        EventLoop loop = links.caller().loop();
        boolean hasTime =
                deadlineNs - System.nanoTime()
                        > TimeUnit.MILLISECONDS.toNanos(pauseMs + PAUSE_MS_MIN);
        if (isRepeatable && hasTime && !links.isClosed() && !loop.isShuttingDown()) {
            loop.schedule(this::start, pauseMs, TimeUnit.MILLISECONDS);
            pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
        } else if (doubts > 0 && !isInDoubt) {
            result.completeExceptionally(
                    new ProtocolException(
                            Reason.IN_DOUBT,
                            "an earlier attempt got no answer and may have taken effect; then: "
                                    + failure.getMessage()));
        } else {
            result.completeExceptionally(failure);
        }
    }
}
