package io.waystation.gateway.queue;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueSender;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The sends and calls of one sender, which stay in order even while one of them is blocked. The
 * {@link Sequencer} runs them.
 */
final class SendLine implements QueueSender {
    final Supplier<JmsFields> newRequest;
    final boolean isStrict;
    final Queue<Step> steps = new PriorityQueue<>(Comparator.comparingLong(step -> step.number));

    /** The unfinished steps whose memory is not charged as blocked. */
    final Set<Step> unparked = new LinkedHashSet<>();

    /** The number of the first step when the line was last put among the ready ones. */
    long position;

    /** Whether the line's request waits for room or a rate limit, so that other lines may pass. */
    boolean isBlocked;

    private final Sequencer sequencer;
    private final Calls calls;

    /** How many waiting calls consume from each destination. */
    private final Map<QueueAddress, Integer> sources = new HashMap<>();

    private BooleanSupplier isStopped = () -> false;

    /** Creates a line whose requests begin with the supplied fields. */
    SendLine(Sequencer sequencer, Calls calls, Supplier<JmsFields> newRequest, boolean isStrict) {
        this.sequencer = sequencer;
        this.calls = calls;
        this.newRequest = newRequest;
        this.isStrict = isStrict;
    }

    @Override
    public CompletionStage<Void> send(List<QueueMessage> messages, @Nullable String token) {
        return submit(messages, token, token == null ? () -> false : null);
    }

    @Override
    public CompletionStage<Void> sendOrWait(List<QueueMessage> messages, BooleanSupplier mustWait) {
        return submit(messages, null, mustWait);
    }

    private CompletionStage<Void> submit(
            List<QueueMessage> messages,
            @Nullable String token,
            @Nullable BooleanSupplier mustWait) {
        return calls.run(
                "send",
                () -> {
                    Send send = new Send(this, calls, token, mustWait);
                    try {
                        send.encode(messages);
                    } catch (WireException e) {
                        // A strict line must stop here, and not before its earlier sends.
                        return call(null, 0, () -> CompletableFuture.failedStage(e));
                    }
                    return sequencer.add(send);
                });
    }

    @Override
    public <T> CompletableFuture<T> call(
            @Nullable QueueAddress source, long bytes, Supplier<CompletionStage<T>> call) {
        return sequencer.add(new DeferredCall<>(this, source, bytes, false, call));
    }

    @Override
    public CompletionStage<Void> acknowledge(
            @Nullable QueueAddress source, Supplier<CompletionStage<Void>> call) {
        return sequencer.add(new DeferredCall<>(this, source, 0, true, call));
    }

    /** Fails the steps that have not been submitted, for as long as a condition holds. */
    void stopWhile(BooleanSupplier condition) {
        isStopped = condition;
    }

    void noteFailure() {
        // The calls that fail because their link has ended were not refused.
        if (isStrict && hasLink()) {
            stopWhile(() -> true);
        }
    }

    boolean isStopped() {
        return isStopped.getAsBoolean();
    }

    void requireRunning() {
        if (isStopped()) {
            throw new ProtocolException(
                    ProtocolException.Reason.ROLLED_BACK,
                    "An earlier request has failed or was rolled back");
        }
    }

    /** Returns whether calls can still be made. Sends outlive the link. */
    boolean hasLink() {
        return calls.link.isUsable();
    }

    /** Counts a call that begins to wait or, if negative, ends that. */
    void countWaiting(DeferredCall<?> call, int delta) {
        if (call.source != null) {
            sources.merge(call.source, delta, (old, more) -> old + more == 0 ? null : old + more);
        }
    }

    /** Returns whether a send keeps the client from consuming one of its own destinations. */
    boolean holdsBackConsumerOf(Send send) {
        return sources.keySet().stream()
                .flatMap(source -> Stream.of(source.name().split(",", -1)))
                .map(String::strip)
                .anyMatch(source -> send.targets.stream().anyMatch(name -> reads(source, name)));
    }

    private static boolean reads(String source, String target) {
        return source.equals(target) || DestinationPattern.hasWildcard(source);
    }
}
