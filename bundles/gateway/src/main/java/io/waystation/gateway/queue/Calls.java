package io.waystation.gateway.queue;

import io.waystation.gateway.memory.Intake;
import io.waystation.gateway.memory.Outflow;
import io.waystation.gateway.session.Caller;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What the parts of one connection share: its link, its numbers, and the accounts of its calls and
 * memory.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Calls {
    private static final long HELD_BYTES_MAX = 2 << 20;
    private static final long BLOCKED_PAUSE_MS_MIN = 10;
    private static final long BLOCKED_PAUSE_MS_MAX = 500;

    final HomeLink link;
    final Caller caller;
    final Intake intake;
    final Outflow outflow;
    final Parking parking;
    final boolean hasVendorSyntax;
    private final ClusterFeatures features;
    private final Supplier<HomeLink> newCourier;
    private final List<Runnable> onIdle = new ArrayList<>();

    /**
     * Begins at random, so that the consumers of two holders of a connection never share a number.
     */
    private long lastNumber = ThreadLocalRandom.current().nextLong(1L << 62);

    private long heldBytes;
    private int unfinished;
    private @Nullable HomeLink courier;
    private Presence presence = Presence.PRESENT;
    private boolean isStopping;

    /** How far the client has left. It only advances. */
    enum Presence {
        PRESENT,

        /** The client will send nothing more. */
        LEAVING,

        /** It also hears nothing more. */
        GONE,

        /** It has been gone for so long that only its sends may still wait. */
        OVERDUE
    }

    Calls(
            HomeLink link,
            Supplier<HomeLink> newCourier,
            Caller caller,
            QueueContext context,
            boolean hasVendorSyntax) {
        this.link = link;
        this.newCourier = newCourier;
        this.caller = caller;
        this.hasVendorSyntax = hasVendorSyntax;
        outflow = context.outflow();
        intake = context.intake();
        parking = new Parking(intake, caller.loop());
        features = context.features();
    }

    /**
     * Returns a second link, for sends that must outlive the first. It belongs to no client, so it
     * holds no consumer or client id, and nobody takes it over.
     */
    HomeLink courier() {
        if (courier == null || !courier.isUsable()) {
            courier = newCourier.get();
        }
        return courier;
    }

    CompletableFuture<Void> dismissCourier() {
        return courier == null ? CompletableFuture.completedFuture(null) : courier.disconnect();
    }

    /** Makes the master answer the sends that a rate limit delays, and accept all that wait. */
    void noteStopping() {
        isStopping = true;
        Stream.of(link, courier)
                .filter(Objects::nonNull)
                .forEach(each ->
                        each.call(
                                JmsOperation.HEARTBEAT,
                                new JmsFields().with(JmsField.UNLIMITED, true)));
    }

    /** Returns whether only the master's disk can still keep the sends that wait. */
    boolean cannotKeepSends() {
        return isStopping || (isAbandoned() && intake.isBlockedMemoryShort());
    }

    boolean mayShareUploads() {
        return features.isEnabled(FeatureLevel.V7);
    }

    long nextNumber() {
        return ++lastNumber;
    }

    /** Makes a call of the SPI, and counts it. */
    <T> CompletionStage<T> run(String operation, Supplier<CompletableFuture<T>> call) {
        caller.counts().called(operation);
        caller.meter().countRequest();
        CompletableFuture<T> result = new CompletableFuture<>();
        start(call)
                .whenComplete((value, thrown) -> {
                    if (thrown == null) {
                        result.complete(value);
                    } else {
                        ProtocolException refusal = Refusals.of(thrown);
                        caller.counts().failed(Refusals.labelOf(refusal));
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
        begin();
        CompletableFuture<T> reported = new CompletableFuture<>();
        call.whenComplete((value, thrown) -> {
            if (thrown == null) {
                reported.complete(value);
            } else {
                reported.completeExceptionally(thrown);
            }
            end();
        });
        return reported;
    }

    /** Keeps the connection from ending before a call of {@link #end}. */
    void begin() {
        unfinished++;
    }

    void end() {
        if (--unfinished == 0 && !onIdle.isEmpty()) {
            List<Runnable> due = List.copyOf(onIdle);
            onIdle.clear();
            due.forEach(this::whenIdle);
        }
    }

    void whenIdle(Runnable action) {
        if (unfinished == 0) {
            action.run();
        } else {
            onIdle.add(action);
        }
    }

    /**
     * Repeats a request with messages, with growing pauses.
     *
     * @param attempt receives how many milliseconds the request has waited
     * @param waitsAfter whether a refusal is followed by another attempt
     */
    CompletableFuture<JmsFields> repeat(
            LongFunction<CompletableFuture<JmsFields>> attempt, Predicate<Throwable> waitsAfter) {
        CompletableFuture<JmsFields> result = new CompletableFuture<>();
        attempt(attempt, waitsAfter, System.nanoTime(), result);
        return result;
    }

    private void attempt(
            LongFunction<CompletableFuture<JmsFields>> attempt,
            Predicate<Throwable> waitsAfter,
            long startNs,
            CompletableFuture<JmsFields> result) {
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        start(() -> attempt.apply(waitedMs))
                .whenComplete((response, thrown) -> {
                    if (thrown == null) {
                        result.complete(response);
                    } else if (waitsAfter.test(thrown)) {
                        link.after(
                                Math.clamp(
                                        waitedMs / 10, BLOCKED_PAUSE_MS_MIN, BLOCKED_PAUSE_MS_MAX),
                                () -> attempt(attempt, waitsAfter, startNs, result));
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
                        && !isAbandoned()
                        && caller.memory().reserveRequestBytes(bytes);
        heldBytes += hasRoom ? bytes : 0;
        return hasRoom;
    }

    void releaseHeld(long bytes) {
        heldBytes -= bytes;
        if (!isAbandoned()) {
            caller.memory().reserveRequestBytes(-bytes);
        }
    }

    boolean hasReached(Presence stage) {
        return presence.compareTo(stage) >= 0;
    }

    void advanceTo(Presence stage) {
        presence = hasReached(stage) ? presence : stage;
    }

    boolean isAbandoned() {
        return hasReached(Presence.GONE);
    }

    /** Returns the result of a call, also if it has failed at once. */
    static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (WireException | ProtocolException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
