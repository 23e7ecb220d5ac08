package io.waystation.broker.group.pop;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.PopCodec;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.PopFilter;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.produce.SendEffect;
import io.waystation.broker.group.produce.SendWriter;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.PopQueue;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Writes changes to open POP deliveries and to request modes. Confined to the group's executor. */
final class PopWriter {
    static final Refusal RECEIPT_UNKNOWN =
            new Refusal(
                    Reason.RECEIPT_UNKNOWN,
                    "the message is already acknowledged, or its invisibility has expired");

    private static final int RENEWALS_PER_CHECK_MAX = 16_384;

    private final GroupState state;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final SendWriter sends;
    private final NodeClock clock;
    private final PopHolders holders;

    PopWriter(
            GroupState state,
            Overlay overlay,
            BatchPipeline pipeline,
            SendWriter sends,
            NodeClock clock,
            PopHolders holders) {
        this.state = state;
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.sends = sends;
        this.clock = clock;
        this.holders = holders;
    }

    /** Restarts a delivery's invisible time, and replies with the POP time of its new receipt. */
    void changeInvisible(
            PopReceipt receipt, long invisibleMs, boolean suspends, Reply<Long> reply) {
        change(
                receipt,
                delivery -> {
                    holders.used(delivery);
                    return withNewReceipt(delivery, invisibleMs, suspends);
                },
                reply);
    }

    private PopDelivery withNewReceipt(PopDelivery delivery, long invisibleMs, boolean suspends) {
        long popTimeMs = Math.max(clock.wallMs(), delivery.receipt().popTimeMs() + 1);
        return delivery.renewed(popTimeMs, invisibleMs, suspends, null);
    }

    /**
     * Sets when a delivery expires, counted from now, without changing its POP time. A suspended
     * delivery has been given back, and loses its holder.
     */
    void renew(PopReceipt receipt, long invisibleMs, boolean suspends, Reply<Long> reply) {
        long totalMs = Math.max(0, clock.wallMs() - receipt.popTimeMs()) + invisibleMs;
        change(
                receipt,
                delivery ->
                        delivery.renewed(
                                receipt.popTimeMs(),
                                totalMs,
                                suspends,
                                suspends ? null : delivery.holder()),
                reply);
    }

    /** Renews the deliveries of the clients that are running. */
    void renewHeld() {
        List<PopDelivery> due =
                state.pops().queues().stream()
                        .flatMap(queue -> queue.deliveries().stream())
                        .filter(delivery ->
                                holders.renewal(delivery) != null && isInvisible(delivery))
                        .limit(RENEWALS_PER_CHECK_MAX)
                        .toList();
        if (!pipeline.isFull()) {
            changeAll(due, holders::renewal);
        }
    }

    /** Ends the invisible time of a queue's deliveries, and invalidates their receipts. */
    void release(QueueKey key, Completion completion) {
        if (pipeline.isFull()) {
            completion.refused(busy());
            return;
        }
        PopQueue queue = state.pops().find(key);
        List<PopDelivery> open =
                queue == null
                        ? List.of()
                        : queue.deliveries().stream().filter(this::isInvisible).toList();
        if (open.isEmpty()) {
            completion.refused(RECEIPT_UNKNOWN);
            return;
        }
        changeAll(open, delivery -> withNewReceipt(delivery, 0, true));
        pipeline.completeAfterCommit(completion);
    }

    /** An expired delivery must not be changed, because its next one may be in flight. */
    private boolean isInvisible(PopDelivery delivery) {
        return !state.pops().schedule().isExpired(delivery);
    }

    private void changeAll(
            List<PopDelivery> applied, Function<PopDelivery, @Nullable PopDelivery> change) {
        for (PopDelivery delivery : applied) {
            BatchBuilder batch =
                    pipeline.open(PopCodec.invisibleLength(delivery.receipt().group()));
            PopDelivery latest = overlay.delivery(delivery.receipt());
            PopDelivery next = latest == null ? null : change.apply(latest);
            if (next != null) {
                putInvisible(batch, overlay, next);
            }
        }
    }

    private void change(PopReceipt receipt, UnaryOperator<PopDelivery> change, Reply<Long> reply) {
        if (pipeline.isFull()) {
            reply.refused(busy());
            return;
        }
        int length = PopCodec.invisibleLength(receipt.group());
        BatchBuilder batch = pipeline.open(length);
        PopDelivery delivery = overlay.delivery(receipt);
        if (delivery == null) {
            reply.refused(RECEIPT_UNKNOWN);
            return;
        }
        PopDelivery next = change.apply(delivery);
        putInvisible(batch, overlay, next);
        pipeline.complete(reply.with(next.receipt().popTimeMs()));
    }

    static void putInvisible(BatchBuilder batch, Overlay overlay, PopDelivery next) {
        long position = batch.nextPosition();
        int length = PopCodec.invisibleLength(next.receipt().group());
        PopCodec.putInvisible(
                batch.beginEntry(EntryKind.POP_INVISIBLE, EntryCodec.VERSION, length), next);
        batch.endEntry();
        overlay.putDelivery(next.receipt(), next, position);
    }

    /**
     * Writes a retry or dead-letter message and settles the delivery in the same record. Refused if
     * the delivery is already settled.
     */
    void replace(PopReceipt receipt, SendCommand message) {
        if (pipeline.isFull()) {
            message.refused(busy());
            return;
        }
        message.setEffect(new Settlement(receipt));
        sends.send(message);
    }

    void putMode(RequestMode mode, Completion completion) {
        if (mode.equals(state.pops().mode(mode.group(), mode.topic()))) {
            pipeline.completeAfterCommit(completion);
            return;
        }
        int length = PopCodec.modeLength(mode);
        BatchBuilder batch = pipeline.open(length);
        PopCodec.putMode(
                batch.beginEntry(EntryKind.REQUEST_MODE, EntryCodec.VERSION, length), mode);
        batch.endEntry();
        pipeline.complete(completion);
    }

    void putFilter(PopFilter filter, Completion completion) {
        BatchBuilder batch = pipeline.open(filter.length());
        filter.encode(batch.beginEntry(EntryKind.POP_FILTER, EntryCodec.VERSION, filter.length()));
        batch.endEntry();
        pipeline.complete(completion);
    }

    static void putSettled(BatchBuilder batch, String group, List<PopReceipt> receipts) {
        int length = PopCodec.receiptsLength(group, receipts.size());
        PopCodec.putReceipts(
                batch.beginEntry(EntryKind.POP_SETTLED, EntryCodec.VERSION, length),
                group,
                receipts);
        batch.endEntry();
    }

    private static Refusal busy() {
        return new Refusal(Reason.BUSY, "too many uncommitted writes");
    }

    private final class Settlement implements SendEffect {
        private final PopReceipt receipt;

        Settlement(PopReceipt receipt) {
            this.receipt = receipt;
        }

        @Override
        public int lengthMax() {
            return PopCodec.receiptsLength(receipt.group(), 1);
        }

        @Override
        public boolean isObsolete() {
            return overlay.delivery(receipt) == null;
        }

        @Override
        public void write(BatchBuilder batch) {
            overlay.putDelivery(receipt, null, batch.nextPosition());
            putSettled(batch, receipt.group(), List.of(receipt));
        }
    }
}
