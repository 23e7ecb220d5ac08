package io.waystation.gateway.queue;

import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueConsumer;
import io.waystation.spi.protocol.queue.QueueDelivery;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * A consumer. It keeps a copy of the master's credit, to grant it again after a failover, and adds
 * credit in bytes, which bounds the messages that wait in the {@link Inbox}.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Receiver implements QueueConsumer {
    final long number;
    private final Calls calls;
    private final Inbox inbox;
    private final Settlements settlements;
    private final Listener listener;
    private final Runnable onClose;
    private final CompletionStage<Void> opened;

    /** The deliveries that may still arrive, of which the master does not know {@link #unsent}. */
    private long credit;

    private long unsent;
    private long grantedDuringDrain;

    /** The master's credit in bytes, less what is on its way. */
    private long bytesCredit;

    private long inboxBytes;
    private int priority;
    private Drain drain = Drain.NONE;
    private CompletableFuture<Void> drained = new CompletableFuture<>();
    private boolean isOpen;
    private boolean isClosed;
    private boolean isFlowDue;

    private enum Drain {
        NONE,
        WANTED,
        SENT,
        ANSWERED
    }

    Receiver(
            Calls calls,
            Inbox inbox,
            Settlements settlements,
            Supplier<JmsFields> request,
            Listener listener,
            LongConsumer onClose) {
        this.calls = calls;
        this.inbox = inbox;
        this.settlements = settlements;
        this.listener = listener;
        number = calls.nextNumber();
        this.onClose = () -> onClose.accept(number);
        opened =
                calls.run(
                        "open_consumer",
                        () ->
                                calls.link
                                        .call(
                                                JmsOperation.OPEN_CONSUMER,
                                                request.get().with(JmsField.CONSUMER, number))
                                        .thenAccept(_ -> {
                                            isOpen = true;
                                            flowSoon();
                                        }));
    }

    @Override
    public CompletionStage<Void> opened() {
        return opened;
    }

    @Override
    public void setPriority(byte value) {
        priority = value;
    }

    @Override
    public void grant(int messages) {
        if (messages < 0) {
            throw new IllegalArgumentException("Credit must not be negative");
        }
        if (drain == Drain.NONE) {
            credit += messages;
            unsent += messages;
            if (isRunningLow()) {
                flowSoon();
            }
        } else {
            grantedDuringDrain += messages;
        }
    }

    @Override
    public CompletionStage<Void> drain() {
        if (drain == Drain.NONE) {
            drain = Drain.WANTED;
            drained = new CompletableFuture<>();
            flowSoon();
            return drained;
        }
        return drained.thenCompose(_ -> drain());
    }

    @Override
    public CompletionStage<Void> close(long lastKeptId) {
        isClosed = true;
        onClose.run();
        return calls.request(
                "close_consumer",
                JmsOperation.CLOSE_CONSUMER,
                () ->
                        new JmsFields()
                                .with(JmsField.CONSUMER, number)
                                .with(JmsField.LAST_DELIVERY, lastKeptId));
    }

    void onConnected() {
        unsent = credit;
        bytesCredit = 0;
        drain = drain == Drain.SENT ? Drain.WANTED : drain;
        flowSoon();
    }

    void onPush(JmsFields item) {
        int arrivedBytes = item.get(JmsField.MESSAGE).length;
        long bytes = item.get(JmsField.BYTES, (long) arrivedBytes);
        credit--;
        bytesCredit -= bytes;
        inboxBytes += bytes;
        calls.outflow.addArrived(arrivedBytes);
        inbox.add(() -> {
            if (!isClosed) {
                deliver(item);
            }
        });
        inbox.add(() -> {
            inboxBytes -= bytes;
            calls.outflow.addArrived(-arrivedBytes);
            if (isRunningLow()) {
                flowSoon();
            }
        });
    }

    private void deliver(JmsFields item) {
        long id = item.get(JmsField.DELIVERY_ID);
        CompletableFuture<QueueMessage> message =
                Calls.start(() ->
                                inbox.withBody(
                                        JmsFields.decode(item.get(JmsField.MESSAGE)),
                                        () -> new JmsFields().with(JmsField.DELIVERY_ID, id)))
                        .thenApply(envelope ->
                                Envelopes.decode(
                                        envelope,
                                        item.get(JmsField.EXPIRATION, 0L),
                                        item.find(JmsField.DESTINATION)));
        inbox.await(
                message.whenComplete((decoded, thrown) -> {
                    if (isClosed || calls.departure.isAbandoned()) {
                        return;
                    }
                    if (thrown == null) {
                        hand(new QueueDelivery(id, item.get(JmsField.DELIVERY_COUNT), decoded));
                    } else {
                        settlements.settle(
                                QueueConnection.Outcome.REJECTED,
                                String.valueOf(Refusals.of(thrown).getMessage()),
                                id);
                        credit++;
                        unsent++;
                        flowSoon();
                    }
                }));
    }

    /** A fault of the plugin closes the connection, so that the message is not stuck with it. */
    private void hand(QueueDelivery delivery) {
        try {
            listener.onDelivery(delivery);
            calls.outflow.noteDelivery();
        } catch (RuntimeException | LinkageError e) {
            calls.caller.channel().pipeline().fireExceptionCaught(e);
        }
    }

    /**
     * Returns whether the master has at most half of the credit that it could have. A request for
     * each acknowledged message would make its acknowledgement commit alone. A consumer with a
     * priority needs all of its credit there, or others would get messages for which it has room.
     */
    private boolean isRunningLow() {
        return credit > 0
                && (2 * unsent >= credit
                        || (priority > 0 && unsent > 0)
                        || 2 * (bytesCredit + inboxBytes) < calls.outflow.consumerWindowBytes());
    }

    /** Combines the credit of all acknowledgements that were read together. */
    private void flowSoon() {
        if (!isFlowDue) {
            isFlowDue = true;
            calls.caller.loop().execute(this::flow);
        }
    }

    private void flow() {
        isFlowDue = false;
        boolean drains = drain == Drain.WANTED;
        long bytes = Math.max(0, calls.outflow.consumerWindowBytes() - bytesCredit - inboxBytes);
        boolean isNeeded =
                drains || (drain == Drain.NONE && (unsent > 0 || (credit > 0 && bytes > 0)));
        if (!isNeeded || !isOpen || isClosed || !calls.link.isConnected()) {
            return;
        }
        int count = (int) Math.min(unsent, Integer.MAX_VALUE);
        unsent -= count;
        bytesCredit += bytes;
        drain = drains ? Drain.SENT : drain;
        JmsFields request =
                new JmsFields()
                        .with(JmsField.CONSUMER, number)
                        .with(JmsField.COUNT, count)
                        .with(JmsField.BYTES, bytes)
                        .with(JmsField.PRIORITY, priority == 0 ? null : priority)
                        .with(JmsField.DRAIN, drains ? true : null);
        calls.link
                .call(JmsOperation.FLOW, request)
                .whenComplete((_, thrown) -> {
                    if (thrown != null) {
                        inbox.add(() -> refuse(thrown));
                    } else if (drains) {
                        drain = Drain.ANSWERED;
                        boolean wasCutShort = bytesCredit <= 0;
                        inbox.add(() -> endDrain(wasCutShort));
                    }
                });
    }

    private void endDrain(boolean wasCutShort) {
        bytesCredit = 0;
        if (credit > 0 && wasCutShort) {
            drain = Drain.WANTED;
            unsent = credit;
            flowSoon();
            return;
        }
        drain = Drain.NONE;
        credit = grantedDuringDrain;
        unsent = credit;
        grantedDuringDrain = 0;
        flowSoon();
        drained.complete(null);
    }

    private void refuse(Throwable thrown) {
        if (isOpen && !isClosed) {
            isOpen = false;
            listener.onRefused(Refusals.of(thrown));
        }
    }
}
