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

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Makes and counts one connection's calls of the SPI, and gives them the parts that they share. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Calls {
    final HomeLink link;
    final Courier courier;
    final Caller caller;
    final Intake intake;
    final Outflow outflow;
    final Parking parking;
    final Departure departure = new Departure();
    final BlockedRequests blocked;
    final HeldBytes held;
    final boolean hasVendorSyntax;
    private final ClusterFeatures features;

    /**
     * Begins at random, so that the consumers of two holders of a connection never share a number.
     */
    private long lastNumber = ThreadLocalRandom.current().nextLong(1L << 62);

    private boolean isStopping;

    Calls(
            HomeLink link,
            Supplier<HomeLink> newCourier,
            Caller caller,
            QueueContext context,
            boolean hasVendorSyntax) {
        this.link = link;
        this.caller = caller;
        this.hasVendorSyntax = hasVendorSyntax;
        outflow = context.outflow();
        intake = context.intake();
        parking = new Parking(intake, caller.loop());
        courier = new Courier(newCourier);
        blocked = new BlockedRequests(link);
        held = new HeldBytes(caller, departure);
        features = context.features();
    }

    /** Makes the master answer the sends that a rate limit delays, and accept all that wait. */
    void noteStopping() {
        isStopping = true;
        liftLimits(link);
        courier.ifOpened(Calls::liftLimits);
    }

    private static void liftLimits(HomeLink link) {
        link.call(JmsOperation.HEARTBEAT, new JmsFields().with(JmsField.UNLIMITED, true));
    }

    /** Returns whether only the master's disk can still keep the sends that wait. */
    boolean cannotKeepSends() {
        return isStopping || (departure.isAbandoned() && intake.isBlockedMemoryShort());
    }

    boolean mayShareUploads() {
        return features.isEnabled(FeatureLevel.V7);
    }

    /** Throws if the master may still run a release that lacks a feature. */
    void requireLevel7(String feature) {
        if (!features.isEnabled(FeatureLevel.V7)) {
            throw new ProtocolException(
                    ProtocolException.Reason.UNSUPPORTED,
                    feature + " needs feature level 7. Finalize the cluster's upgrade");
        }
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

    /** Returns the result of a call, also if it has failed at once. */
    static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (WireException | ProtocolException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
