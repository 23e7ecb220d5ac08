package io.waystation.gateway.queue;

import io.waystation.gateway.session.Caller;
import io.waystation.spi.protocol.queue.QueueException;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the parts of one connection share: its link, its numbers, and the accounts of its calls and
 * memory.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Calls {
    private static final long PAUSE_BYTES = 8 << 20;
    private static final long HELD_BYTES_MAX = 2 << 20;
    private static final long BLOCKED_PAUSE_MS_MIN = 10;
    private static final long BLOCKED_PAUSE_MS_MAX = 500;

    final HomeLink link;
    final Caller caller;
    private final List<Runnable> onIdle = new ArrayList<>();

    /**
     * Begins at random, so that the consumers of two holders of a connection never share a number.
     */
    private long lastNumber = ThreadLocalRandom.current().nextLong(1L << 62);

    private long unconfirmedBytes;
    private long chargedBytes;
    private long heldBytes;
    private int unfinished;
    private boolean isAbandoned;

    Calls(HomeLink link, Caller caller) {
        this.link = link;
        this.caller = caller;
    }

    long nextNumber() {
        return ++lastNumber;
    }

    /**
     * Makes a call of the SPI, and counts it. The result never completes after the client has gone.
     */
    <T> CompletionStage<T> run(String operation, Supplier<CompletableFuture<T>> call) {
        caller.counts().called(operation);
        caller.meter().countRequest();
        CompletableFuture<T> result = new CompletableFuture<>();
        start(call)
                .whenComplete((value, thrown) -> {
                    QueueException refusal = thrown == null ? null : Refusals.of(thrown);
                    if (refusal != null) {
                        caller.counts().failed(Refusals.labelOf(refusal));
                    }
                    if (isAbandoned) {
                        return;
                    }
                    if (refusal == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(refusal);
                    }
                });
        return result;
    }

    /** Like {@link #run}, for one request whose response has no fields. */
    CompletionStage<Void> request(
            String operation, JmsOperation request, Supplier<JmsFields> fields) {
        return run(operation, () -> link.call(request, fields.get()).thenAccept(_ -> {}));
    }

    /** Keeps the connection from ending before a call has. */
    <T> CompletableFuture<T> finishFirst(CompletableFuture<T> call) {
        unfinished++;
        CompletableFuture<T> reported = new CompletableFuture<>();
        call.whenComplete((value, thrown) -> {
            if (thrown == null) {
                reported.complete(value);
            } else {
                reported.completeExceptionally(thrown);
            }
            if (--unfinished == 0 && !onIdle.isEmpty()) {
                List<Runnable> due = List.copyOf(onIdle);
                onIdle.clear();
                due.forEach(Runnable::run);
            }
        });
        return reported;
    }

    void whenIdle(Runnable action) {
        if (unfinished == 0) {
            action.run();
        } else {
            onIdle.add(action);
        }
    }

    /**
     * Repeats a request with messages while a destination makes it wait, unless it is no longer
     * wanted.
     */
    CompletableFuture<JmsFields> callBlocking(
            JmsOperation operation, JmsFields fields, BooleanSupplier isWanted) {
        CompletableFuture<JmsFields> result = new CompletableFuture<>();
        attempt(operation, fields, isWanted, System.nanoTime(), result);
        return result;
    }

    private void attempt(
            JmsOperation operation,
            JmsFields fields,
            BooleanSupplier isWanted,
            long startNs,
            CompletableFuture<JmsFields> result) {
        if (!isWanted.getAsBoolean()) {
            result.completeExceptionally(
                    JmsError.ROLLED_BACK.exception("The transaction was rolled back"));
            return;
        }
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        link.call(operation, fields.with(JmsField.BLOCKED_MS, waitedMs))
                .whenComplete((response, thrown) -> {
                    if (thrown == null) {
                        result.complete(response);
                    } else if (Refusals.is(JmsError.BLOCKED, thrown)) {
                        link.after(
                                Math.clamp(
                                        waitedMs / 10, BLOCKED_PAUSE_MS_MIN, BLOCKED_PAUSE_MS_MAX),
                                () -> attempt(operation, fields, isWanted, startNs, result));
                    } else {
                        result.completeExceptionally(thrown);
                    }
                });
    }

    /**
     * Returns whether transactions may hold further bytes back. These never stop the reading,
     * because only a commit releases them.
     */
    boolean hold(long bytes) {
        boolean hasRoom =
                heldBytes + bytes <= HELD_BYTES_MAX
                        && !isAbandoned
                        && caller.memory().reserveRequestBytes(bytes);
        heldBytes += hasRoom ? bytes : 0;
        return hasRoom;
    }

    void releaseHeld(long bytes) {
        heldBytes -= bytes;
        if (!isAbandoned) {
            caller.memory().reserveRequestBytes(-bytes);
        }
    }

    /**
     * Accounts for messages that have been read already, and stops reading while there are too
     * many.
     */
    void addUnconfirmed(long delta) {
        unconfirmedBytes += delta;
        if (isAbandoned) {
            return;
        }
        if (caller.memory().reserveRequestBytes(unconfirmedBytes - chargedBytes)) {
            chargedBytes = unconfirmedBytes;
        }
        boolean isShort = chargedBytes < unconfirmedBytes;
        boolean isReading = caller.channel().config().isAutoRead();
        if (isReading
                ? isShort || unconfirmedBytes > PAUSE_BYTES
                : !isShort && unconfirmedBytes <= PAUSE_BYTES / 2) {
            caller.channel().config().setAutoRead(!isReading);
        }
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    /** Notes that the client has gone, with its share of the memory. */
    void abandon() {
        isAbandoned = true;
    }

    /** Returns the result of a call, also if it has failed at once. */
    static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (WireException | QueueException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
