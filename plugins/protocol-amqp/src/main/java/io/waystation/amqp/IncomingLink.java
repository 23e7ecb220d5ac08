package io.waystation.amqp;

import io.waystation.amqp.message.MessageDecoder;
import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transactions.TxnCapability;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.apache.qpid.protonj2.types.transport.ReceiverSettleMode;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A link on which the client sends: to a destination, the anonymous relay or the transaction
 * coordinator.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class IncomingLink implements LinkHandler {
    private static final int MESSAGE_BYTES_MAX = QueueMessage.BODY_BYTES_MAX + (256 << 10);

    /** A client may interleave the transfers of its links. */
    private static final int CONNECTION_PARTIAL_BYTES_MAX = 128 << 20;

    /** How long a refusal waits for a sign that the client does not await it. */
    private static final long REFUSAL_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Client client;
    private final SendCredit credit;
    private final Receiver link;
    private final boolean isCoordinator;

    /** The transfers of the message that is arriving. */
    private final List<byte[]> parts = new ArrayList<>();

    private int partBytes;
    private @Nullable ProtocolException partFailure;
    private @Nullable DestinationName target;
    private @Nullable QueueAddress dynamicNode;
    private boolean hasEnded;

    IncomingLink(Client client, Receiver link) {
        this.client = client;
        this.link = link;
        credit = new SendCredit(client);
        isCoordinator = link.getRemoteTarget() instanceof Coordinator;
        link.setSource(link.getRemoteSource());
        link.setSenderSettleMode(link.getRemoteSenderSettleMode());
        link.setReceiverSettleMode(ReceiverSettleMode.FIRST);
        link.setMaxMessageSize(UnsignedLong.valueOf(MESSAGE_BYTES_MAX));
        link.deliveryReadHandler(client.transport.guarded(this::onTransfer));
    }

    @Override
    public CompletionStage<Void> attach() {
        if (isCoordinator) {
            link.setTarget(
                    new Coordinator()
                            .setCapabilities(
                                    TxnCapability.LOCAL_TXN,
                                    TxnCapability.MULTI_TXNS_PER_SSN,
                                    TxnCapability.MULTI_SSNS_PER_TXN));
            return Client.DONE;
        }
        Target wanted = link.getRemoteTarget() instanceof Target given ? given : new Target();
        if (wanted.isDynamic()) {
            return client.createTemporary(wanted.getCapabilities())
                    .thenAccept(created -> {
                        target = DestinationName.parse(created);
                        dynamicNode = created;
                        link.setTarget(wanted.setAddress(DestinationName.format(created)));
                    });
        } else if (wanted.getAddress() == null || wanted.getAddress().isEmpty()) {
            link.setTarget(wanted);
            return Client.DONE;
        }
        target =
                DestinationName.parse(
                        wanted.getAddress(), Symbols.kindOf(wanted.getCapabilities()));
        return CompletableFuture.allOf(
                        target.parts().stream()
                                .map(part -> client.queues.checkSend(part).toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> link.setTarget(wanted));
    }

    @Override
    public void start() {
        grant();
    }

    @Override
    public CompletionStage<Void> end(End how) {
        if (hasEnded) {
            return Client.DONE;
        }
        hasEnded = true;
        dropParts();
        if (isCoordinator) {
            return client.transactions.rollBackAllOf(this);
        }
        return dynamicNode == null ? Client.DONE : client.queues.deleteTemporary(dynamicNode);
    }

    private void onTransfer(IncomingDelivery delivery) {
        if (credit.isExhausted()) {
            client.transport.onFailure(
                    new ErrorCondition(
                            LinkError.TRANSFER_LIMIT_EXCEEDED,
                            "A message was sent without credit"));
            return;
        }
        ProtonBuffer payload = delivery.isAborted() ? null : delivery.readAll();
        if (payload != null) {
            addPart(ProtonBufferUtils.toByteArray(payload));
        }
        if (delivery.isAborted()) {
            credit.onArrived(0);
            dropParts();
            finish(delivery, null);
        } else if (!delivery.isPartial() && parts.size() <= 1) {
            accept(delivery);
        } else if (!delivery.isPartial()) {
            client.transport.frames.whenRoom(
                    partBytes, () -> client.transport.guard(() -> accept(delivery)));
        }
    }

    private void addPart(byte[] part) {
        if (partFailure != null) {
            return;
        } else if (partBytes + part.length > MESSAGE_BYTES_MAX) {
            refuseParts("The message exceeds " + MESSAGE_BYTES_MAX + " bytes");
        } else if (client.partialBytes + part.length > CONNECTION_PARTIAL_BYTES_MAX) {
            refuseParts(
                    "The connection's incomplete messages exceed "
                            + CONNECTION_PARTIAL_BYTES_MAX
                            + " bytes");
        } else {
            parts.add(part);
            addPartBytes(part.length);
        }
    }

    private void refuseParts(String reason) {
        dropParts();
        partFailure = new ProtocolException(Reason.LIMIT_EXCEEDED, reason);
    }

    private void addPartBytes(int delta) {
        partBytes += delta;
        client.partialBytes += delta;
        client.transport.frames.reader.addPartialBytes(delta);
    }

    private byte[] takeMessage() {
        ProtocolException failure = partFailure;
        byte[] message = parts.size() == 1 ? parts.getFirst() : join(parts);
        dropParts();
        if (failure != null) {
            throw failure;
        }
        return message;
    }

    private static byte[] join(List<byte[]> parts) {
        ByteBuffer whole = ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(whole::put);
        return whole.array();
    }

    private void dropParts() {
        addPartBytes(-partBytes);
        parts.clear();
        partFailure = null;
    }

    private void accept(IncomingDelivery delivery) {
        Binary transaction =
                delivery.getRemoteState() instanceof TransactionalState state
                        ? state.getTxnId()
                        : null;
        credit.onArrived(partBytes);
        grant();
        CompletionStage<DeliveryState> outcome;
        try {
            byte[] message = takeMessage();
            if (delivery.getMessageFormat() != 0) {
                throw Errors.unsupported("The message format " + delivery.getMessageFormat());
            }
            outcome =
                    isCoordinator
                            ? client.transactions.execute(this, MessageDecoder.valueOf(message))
                            : store(delivery, message, transaction)
                                    .thenApply(_ -> Accepted.getInstance());
        } catch (ProtocolException e) {
            client.transactions.fail(transaction, e);
            if (transaction == null && !isCoordinator && isUnheard(delivery)) {
                client.queues.reportDropped(e);
            }
            outcome = CompletableFuture.failedStage(e);
        }
        client.after(
                outcome,
                state -> finish(delivery, within(transaction, state)),
                error -> refuse(delivery, transaction, error));
    }

    private CompletionStage<Void> store(
            IncomingDelivery delivery, byte[] encoded, @Nullable Binary transaction) {
        List<QueueMessage> copies =
                MessageDecoder.decode(encoded, target, System.currentTimeMillis());
        if (transaction != null) {
            return client.transactions.get(transaction).send(copies);
        }
        // JMS clients do not wait for the outcome of a non-persistent send.
        boolean isPersistent = copies.getFirst().isPersistent();
        BooleanSupplier isUnheard = () -> !isPersistent || isUnheard(delivery);
        long arrivedNs = System.nanoTime();
        return client.send(
                        copies,
                        () ->
                                isUnheard.getAsBoolean()
                                        || System.nanoTime() - arrivedNs < REFUSAL_DELAY_NS)
                .whenComplete((_, thrown) -> {
                    if (thrown != null
                            && thrown.getCause() instanceof ProtocolException refusal
                            && isUnheard.getAsBoolean()) {
                        client.queues.reportDropped(refusal);
                    }
                });
    }

    /** AMQP does not say whether the application waits for an outcome, so its behaviour must. */
    private boolean isUnheard(IncomingDelivery delivery) {
        return delivery.isRemotelySettled() || credit.isPipelining() || hasEnded;
    }

    private static DeliveryState within(@Nullable Binary transaction, DeliveryState state) {
        return transaction != null && state instanceof Outcome outcome
                ? new TransactionalState().setTxnId(transaction).setOutcome(outcome)
                : state;
    }

    /** A settled message has no outcome, so only the end of its link can report a refusal. */
    private void refuse(
            IncomingDelivery delivery, @Nullable Binary transaction, ErrorCondition error) {
        if (!delivery.isRemotelySettled() || transaction != null) {
            finish(delivery, within(transaction, new Rejected(error)));
            return;
        }
        credit.onCompleted();
        if (!hasEnded) {
            end(End.ABANDONED);
            link.setCondition(error).close();
        }
    }

    private void finish(IncomingDelivery delivery, @Nullable DeliveryState state) {
        credit.onCompleted();
        if (!hasEnded) {
            delivery.disposition(state, true);
            grant();
        }
    }

    private void grant() {
        int more = hasEnded ? 0 : credit.takeGrant();
        if (more > 0) {
            link.addCredit(more);
        }
    }
}
