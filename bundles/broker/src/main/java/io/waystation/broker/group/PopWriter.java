package io.waystation.broker.group;

import io.waystation.broker.group.Refusal.Reason;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import java.util.List;

/** Decides what becomes of messages that were given out by POP. For the executor. */
final class PopWriter {
    static final Refusal UNKNOWN =
            new Refusal(
                    Reason.RECEIPT_UNKNOWN,
                    "the message is already acknowledged, or its invisibility has expired");

    private final GroupState state;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final SendWriter sends;
    private final NodeClock clock;

    PopWriter(
            GroupState state,
            Overlay overlay,
            BatchPipeline pipeline,
            SendWriter sends,
            NodeClock clock) {
        this.state = state;
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.sends = sends;
        this.clock = clock;
    }

    /** Gives a delivery another time from now on; gives the time in its new receipt. */
    void changeInvisible(
            PopReceipt receipt, long invisibleMs, boolean suspends, Reply<Long> reply) {
        if (pipeline.isFull()) {
            reply.refused(busy());
            return;
        }
        int length = PopCodec.invisibleLength(receipt.group());
        BatchBuilder batch = pipeline.open(length);
        PopDelivery delivery = overlay.delivery(receipt);
        if (delivery == null) {
            reply.refused(UNKNOWN);
            return;
        }
        long popTimeMs = Math.max(clock.wallMs(), receipt.popTimeMs() + 1);
        putInvisible(batch, overlay, delivery.again(popTimeMs, invisibleMs, suspends));
        pipeline.complete(reply.with(popTimeMs));
    }

    static void putInvisible(BatchBuilder batch, Overlay overlay, PopDelivery next) {
        long position = batch.nextPosition();
        int length = PopCodec.invisibleLength(next.receipt().group());
        PopCodec.putInvisible(
                batch.beginEntry(EntryKind.POP_INVISIBLE, EntryCodec.VERSION, length), next);
        batch.endEntry();
        overlay.putDelivery(next.receipt(), next, position);
    }

    /** Writes a message that takes the place of a delivery, unless that is settled by then. */
    void replace(PopReceipt receipt, SendCommand message) {
        if (pipeline.isFull()) {
            message.refused(busy());
            return;
        }
        message.with(new Settlement(receipt));
        sends.send(message);
    }

    void putMode(RequestMode mode, Completion completion) {
        if (mode.equals(state.pops().mode(mode.group(), mode.topic()))) {
            pipeline.completeLater(completion);
            return;
        }
        int length = PopCodec.modeLength(mode);
        BatchBuilder batch = pipeline.open(length);
        PopCodec.putMode(
                batch.beginEntry(EntryKind.REQUEST_MODE, EntryCodec.VERSION, length), mode);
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

    private final class Settlement implements Effect {
        private final PopReceipt receipt;

        Settlement(PopReceipt receipt) {
            this.receipt = receipt;
        }

        @Override
        public int lengthMax() {
            return PopCodec.receiptsLength(receipt.group(), 1);
        }

        @Override
        public boolean isVoid() {
            return overlay.delivery(receipt) == null;
        }

        @Override
        public void write(BatchBuilder batch) {
            overlay.putDelivery(receipt, null, batch.nextPosition());
            putSettled(batch, receipt.group(), List.of(receipt));
        }
    }
}
