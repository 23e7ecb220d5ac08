package io.waystation.amqp;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.ConsumerRequest.Option;
import io.waystation.spi.protocol.queue.QueueConnection.Outcome;
import io.waystation.spi.protocol.queue.QueueConsumer;
import io.waystation.spi.protocol.queue.QueueDelivery;

import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** A link on which the client receives. It opens a consumer, and applies the client's outcomes. */
@SuppressWarnings("FutureReturnValueIgnored")
final class OutgoingLink implements LinkHandler, QueueConsumer.Listener, Outbox.Events {
    private final Client client;
    private final Sender link;
    private final Map<OutgoingDelivery, Sent> unsettled = new LinkedHashMap<>();
    private @Nullable Open open;
    private boolean isPresettled;
    private boolean hasEnded;
    private long lastWrittenId;

    /** Whether the client's last step was to drain the link, or to release without credit. */
    private boolean isStopped;

    private record Open(Sources.Resolved source, QueueConsumer consumer, Outbox outbox) {}

    private record Sent(long id, long expirationMs) {}

    OutgoingLink(Client client, Sender link) {
        this.client = client;
        this.link = link;
        link.setTarget(link.getRemoteTarget() instanceof Target target ? target : new Target());
    }

    @Override
    public CompletionStage<Void> attach() {
        return Sources.resolve(client, link)
                .thenCompose(source -> {
                    QueueConsumer consumer =
                            source.isBrowser()
                                    ? new Browser(client.queues, source.request(), this)
                                    : client.queues.consume(source.request(), this);
                    consumer.setPriority(source.priority());
                    return consumer.opened()
                            .thenRun(() -> {
                                open =
                                        new Open(
                                                source,
                                                consumer,
                                                new Outbox(
                                                        client,
                                                        link,
                                                        source.request().address(),
                                                        consumer,
                                                        this));
                                isPresettled =
                                        source.isBrowser()
                                                || link.getRemoteSenderSettleMode()
                                                        == SenderSettleMode.SETTLED;
                                link.setSource(source.source());
                                link.setSenderSettleMode(
                                        isPresettled
                                                ? SenderSettleMode.SETTLED
                                                : SenderSettleMode.UNSETTLED);
                                link.setReceiverSettleMode(link.getRemoteReceiverSettleMode());
                            });
                });
    }

    @Override
    public void start() {
        if (isPresettled && !opened().source.isBrowser()) {
            client.transport.frames.reader.limitSendBuffer();
        }
        link.creditStateUpdateHandler(client.transport.guarded(_ -> onFlow()));
        link.deliveryStateUpdatedHandler(client.transport.guarded(this::onDisposition));
    }

    private void onFlow() {
        isStopped = link.isDraining();
        opened().outbox.onFlow();
    }

    @Override
    public void onDelivery(QueueDelivery delivery) {
        client.transport.guard(() -> opened().outbox.add(delivery));
    }

    @Override
    public void onRefused(ProtocolException cause) {
        client.transport.guard(() -> fail(Errors.of(cause)));
    }

    @Override
    public void onBegin(OutgoingDelivery transfer, QueueDelivery delivery) {
        if (isPresettled) {
            transfer.settle();
        } else {
            unsettled.put(transfer, new Sent(delivery.id(), delivery.message().expirationMs()));
        }
    }

    @Override
    public void onWritten(QueueDelivery delivery) {
        lastWrittenId = delivery.id();
        if (isPresettled) {
            long id = delivery.id();
            client.transport.written().thenRun(() -> apply(Settlement.ACCEPTED, id));
        }
    }

    @Override
    public void onReturned(QueueDelivery delivery, Settlement settlement) {
        apply(settlement, delivery.id());
    }

    private void apply(Settlement settlement, long id) {
        if (!opened().source.isBrowser()) {
            client.after(settlement.apply(client.queues, id), _ -> {}, this::fail);
        } else if (settlement.outcome() == Outcome.REJECTED) {
            fail(new ErrorCondition(AmqpError.NOT_ALLOWED, settlement.reason()));
        }
    }

    private void onDisposition(OutgoingDelivery transfer) {
        Sent sent = unsettled.get(transfer);
        DeliveryState state = transfer.getRemoteState();
        if (sent == null) {
            if (hasEnded && state instanceof TransactionalState within) {
                client.transactions.fail(
                        within.getTxnId(),
                        new ProtocolException(
                                Reason.ILLEGAL_STATE,
                                "A message was settled after its link had ended and returned it"));
            }
            return;
        }
        Settlement settlement =
                Settlement.of(
                        state instanceof TransactionalState within ? within.getOutcome() : state,
                        sent.expirationMs);
        if (settlement == null && !transfer.isRemotelySettled()) {
            return;
        } else if (settlement == null) {
            settlement =
                    Objects.requireNonNullElse(
                            Settlement.of(
                                    opened().source.source().getDefaultOutcome(),
                                    sent.expirationMs),
                            Settlement.FAILED);
        }
        unsettled.remove(transfer);
        isStopped = settlement.outcome() == Outcome.RELEASED && link.getCredit() <= 0;
        if (state instanceof TransactionalState within) {
            client.transactions.get(within.getTxnId()).settle(sent.id, settlement);
            transfer.disposition(state, true);
        } else {
            Settlement outcome = settlement;
            boolean isUnawaited =
                    outcome.outcome() == Outcome.ACCEPTED && transfer.isRemotelySettled();
            client.after(
                    client.order.acknowledge(
                            null,
                            () ->
                                    isUnawaited
                                            ? client.queues.acceptUnawaited(sent.id)
                                            : outcome.apply(client.queues, sent.id)),
                    _ -> confirm(transfer, state),
                    this::fail);
        }
    }

    private void confirm(OutgoingDelivery transfer, @Nullable DeliveryState state) {
        if (!hasEnded) {
            transfer.disposition(state, true);
        }
    }

    private void fail(ErrorCondition error) {
        if (hasEnded) {
            return;
        }
        end(End.ABANDONED);
        link.setCondition(error);
        if (opened().source.has(Option.DURABLE)) {
            link.detach();
        } else {
            link.close();
        }
    }

    /**
     * A client that detaches has settled what its application saw, and the rest was only
     * prefetched. Otherwise it may have been seen. Qpid JMS stops the link of a closed consumer and
     * releases its prefetch, so the source's default outcome then applies to the oldest delivery.
     */
    @Override
    public CompletionStage<Void> end(End how) {
        Open ending = hasEnded ? null : open;
        hasEnded = true;
        if (ending == null) {
            return Client.DONE;
        }
        ending.outbox.close();
        long[] kept =
                unsettled.values().stream()
                        .mapToLong(Sent::id)
                        .filter(id -> id <= lastWrittenId)
                        .toArray();
        unsettled.clear();
        CompletionStage<Void> closed = ending.consumer.close(lastWrittenId);
        Settlement rest = how == End.ABANDONED ? Settlement.POSSIBLY_SEEN : Settlement.RELEASED;
        boolean hasFailed =
                how == End.ABANDONED
                        && isStopped
                        && Settlement.FAILED.equals(
                                Settlement.of(ending.source.source().getDefaultOutcome(), 0));
        int failed = hasFailed ? Math.min(1, kept.length) : 0;
        return Settlement.FAILED
                .apply(client.queues, Arrays.copyOf(kept, failed))
                .thenCombine(
                        rest.apply(client.queues, Arrays.copyOfRange(kept, failed, kept.length)),
                        (_, _) -> null)
                .thenCompose(_ -> closed)
                .thenCompose(_ -> deleteNode(ending.source, how));
    }

    private CompletionStage<Void> deleteNode(Sources.Resolved source, End how) {
        if (source.source().isDynamic()) {
            return client.queues.deleteTemporary(source.request().address());
        }
        return how == End.CLOSED && source.has(Option.DURABLE)
                ? client.queues.unsubscribe(
                        source.request().subscription(), source.has(Option.GLOBAL))
                : Client.DONE;
    }

    private Open opened() {
        return Objects.requireNonNull(open);
    }
}
