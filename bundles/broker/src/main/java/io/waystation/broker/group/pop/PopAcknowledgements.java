package io.waystation.broker.group.pop;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.PopCodec;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchBuilder;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Batches POP acknowledgements before they are written to the log. A client may acknowledge each
 * message separately, and waking the group's thread and fsyncing the log for each would dominate
 * the cost of consumption. Under load, acknowledgements are therefore delayed briefly and written
 * together; an isolated one is written immediately.
 */
final class PopAcknowledgements {
    /** The batching delay for acknowledgements under load. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * The load threshold for batching. If at least this many acknowledgements were written since
     * the previous flush, the next flush is delayed by {@link #LINGER_NS}.
     */
    private static final int LINGER_THRESHOLD = 8;

    private static final int QUEUED_MAX = 65_536;

    /** Maximum number of receipts per log entry, unless a single acknowledgement has more. */
    private static final int RECEIPTS_MAX = 4_096;

    private static final Refusal BUSY =
            new Refusal(Reason.BUSY, "too many uncommitted acknowledgements");

    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final SerialExecutor executor;
    private final CommandDispatcher dispatcher;
    private final PopHolders holders;

    /** The acknowledgements received but not yet taken for writing. Guarded by its own monitor. */
    private final List<Acknowledgement> queued = new ArrayList<>();

    /** The acknowledgements being written. Confined to the group's executor. */
    private final Queue<Acknowledgement> writing = new ArrayDeque<>();

    /** True while a call to {@link #flush} is scheduled. Guarded by {@link #queued}. */
    private boolean isFlushScheduled;

    /**
     * The number of acknowledgements written since the last flush. Confined to the group's
     * executor.
     */
    private int written;

    /**
     * A consumer's acknowledgement of one or more deliveries.
     *
     * @param group the consumer group of all receipts
     * @param reply receives the number of deliveries that this acknowledgement settled
     */
    record Acknowledgement(String group, List<PopReceipt> receipts, Reply<Integer> reply) {}

    PopAcknowledgements(
            Overlay overlay,
            BatchPipeline pipeline,
            SerialExecutor executor,
            CommandDispatcher dispatcher,
            PopHolders holders) {
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.executor = executor;
        this.dispatcher = dispatcher;
        this.holders = holders;
    }

    /**
     * Queues an acknowledgement, or refuses it with {@code BUSY} if the queue is full. Thread-safe.
     */
    void add(Acknowledgement acknowledgement) {
        boolean isAccepted;
        boolean isFirst;
        synchronized (queued) {
            isAccepted = queued.size() < QUEUED_MAX;
            isFirst = isAccepted && !isFlushScheduled;
            if (isAccepted) {
                queued.add(acknowledgement);
                isFlushScheduled = true;
            }
        }
        if (!isAccepted) {
            acknowledgement.reply.refused(BUSY);
        } else if (isFirst) {
            postFlush();
        }
    }

    private void postFlush() {
        dispatcher.post(this::flush, this::refuse);
    }

    private void flush() {
        if (written == 0) {
            write();
        }
        boolean shouldLinger = written >= LINGER_THRESHOLD;
        written = 0;
        boolean isDue;
        synchronized (queued) {
            isDue = shouldLinger || !queued.isEmpty();
            isFlushScheduled = isDue;
        }
        if (shouldLinger) {
            executor.schedule(LINGER_NS, this::postFlush);
        } else if (isDue) {
            postFlush();
        }
    }

    /**
     * Writes all queued acknowledgements. Call it on the group's executor, before any command that
     * depends on them.
     */
    void write() {
        writing.addAll(takeQueued());
        written += writing.size();
        if (pipeline.isFull()) {
            refuseAll(writing, BUSY);
        }
        while (!writing.isEmpty()) {
            writeGroup(writing.element().group);
        }
    }

    /**
     * Writes one entry for the consecutive acknowledgements of one consumer group at the head of
     * the queue.
     */
    private void writeGroup(String group) {
        int requests = 0;
        int receipts = 0;
        for (Acknowledgement next : writing) {
            boolean hasRoom = receipts == 0 || receipts + next.receipts.size() <= RECEIPTS_MAX;
            if (!next.group.equals(group) || !hasRoom) {
                break;
            }
            requests++;
            receipts += next.receipts.size();
        }
        // Open the batch before dequeuing the acknowledgements. Opening can fail and end the
        // mastership, and stop() then refuses those that are still queued.
        BatchBuilder batch = pipeline.open(PopCodec.receiptsLength(group, receipts));
        long position = batch.nextPosition();
        List<PopReceipt> settled = new ArrayList<>(receipts);
        for (; requests > 0; requests--) {
            Acknowledgement next = writing.remove();
            int before = settled.size();
            for (PopReceipt receipt : next.receipts) {
                PopDelivery delivery = overlay.delivery(receipt);
                if (delivery != null) {
                    holders.used(delivery);
                    // Update the overlay immediately, so that a duplicate receipt is not settled
                    // twice.
                    overlay.putDelivery(receipt, null, position);
                    settled.add(receipt);
                }
            }
            if (settled.size() == before) {
                next.reply.refused(PopWriter.RECEIPT_UNKNOWN);
            } else {
                pipeline.complete(next.reply.with(settled.size() - before));
            }
        }
        if (!settled.isEmpty()) {
            PopWriter.putSettled(batch, group, settled);
        }
    }

    /** Refuses all queued acknowledgements when mastership ends. */
    void stop(Refusal refusal) {
        writing.addAll(takeQueued());
        refuseAll(writing, refusal);
    }

    /** Refuses the queued acknowledgements after the flush task itself was refused. */
    private void refuse(Refusal refusal) {
        Queue<Acknowledgement> refused;
        synchronized (queued) {
            refused = takeQueued();
            isFlushScheduled = false;
        }
        refuseAll(refused, refusal);
    }

    private static void refuseAll(Queue<Acknowledgement> refused, Refusal refusal) {
        while (!refused.isEmpty()) {
            refused.remove().reply.refused(refusal);
        }
    }

    private Queue<Acknowledgement> takeQueued() {
        synchronized (queued) {
            Queue<Acknowledgement> taken = new ArrayDeque<>(queued);
            queued.clear();
            return taken;
        }
    }
}
