package io.waystation.broker.group;

import io.waystation.broker.group.Refusal.Reason;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchBuilder;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Acknowledgements on their way into the log. A client may tell each message apart, and to wake the
 * group's thread and to force the log for each costs more than all the rest: where many come, they
 * wait for each other for a moment. Those that come alone do not wait.
 */
final class PopAcknowledgements {
    /** So long do they wait where many come. */
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** So many in one step are many. */
    private static final int MANY = 8;

    private static final int WAITING_MAX = 65_536;

    /** Of one entry; a single acknowledgement may have more. */
    private static final int RECEIPTS_MAX = 4_096;

    private static final Refusal BUSY =
            new Refusal(Reason.BUSY, "too many uncommitted acknowledgements");

    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final SerialExecutor executor;
    private final Posts posts;

    /** What has come; guarded by itself. */
    private final List<Acknowledgement> waiting = new ArrayList<>();

    /** What is written now. For the executor. */
    private final Queue<Acknowledgement> writing = new ArrayDeque<>();

    /** Whether {@link #look} will run; guarded by {@link #waiting}. */
    private boolean isLookDue;

    /** How many were written since the last look. For the executor. */
    private int written;

    /**
     * A consumer is done with messages.
     *
     * @param group of all receipts
     * @param reply takes how many were not settled before
     */
    record Acknowledgement(String group, List<PopReceipt> receipts, Reply<Integer> reply) {}

    PopAcknowledgements(
            Overlay overlay, BatchPipeline pipeline, SerialExecutor executor, Posts posts) {
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.executor = executor;
        this.posts = posts;
    }

    /** Any thread. */
    void add(Acknowledgement acknowledgement) {
        boolean isTaken;
        boolean isFirst;
        synchronized (waiting) {
            isTaken = waiting.size() < WAITING_MAX;
            isFirst = isTaken && !isLookDue;
            if (isTaken) {
                waiting.add(acknowledgement);
                isLookDue = true;
            }
        }
        if (!isTaken) {
            acknowledgement.reply.refused(BUSY);
        } else if (isFirst) {
            postLook();
        }
    }

    private void postLook() {
        posts.post(this::look, this::refuse);
    }

    private void look() {
        if (written == 0) {
            write();
        }
        boolean areMany = written >= MANY;
        written = 0;
        boolean isDue;
        synchronized (waiting) {
            isDue = areMany || !waiting.isEmpty();
            isLookDue = isDue;
        }
        if (areMany) {
            executor.schedule(STEP_NS, this::postLook);
        } else if (isDue) {
            postLook();
        }
    }

    /** Writes what has come, before anything that is decided after it. For the executor. */
    void write() {
        writing.addAll(take());
        written += writing.size();
        if (pipeline.isFull()) {
            refuseAll(writing, BUSY);
        }
        while (!writing.isEmpty()) {
            writeGroup(writing.element().group);
        }
    }

    /** One entry for those in front that are of one group. */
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
        // They are still in the queue when this ends mastership, and are refused with it.
        BatchBuilder batch = pipeline.open(PopCodec.receiptsLength(group, receipts));
        long position = batch.nextPosition();
        List<PopReceipt> settled = new ArrayList<>(receipts);
        for (; requests > 0; requests--) {
            Acknowledgement next = writing.remove();
            int before = settled.size();
            for (PopReceipt receipt : next.receipts) {
                if (overlay.delivery(receipt) != null) {
                    // At once: one that comes twice is not known the second time.
                    overlay.putDelivery(receipt, null, position);
                    settled.add(receipt);
                }
            }
            if (settled.size() == before) {
                next.reply.refused(PopWriter.UNKNOWN);
            } else {
                pipeline.complete(next.reply.with(settled.size() - before));
            }
        }
        if (!settled.isEmpty()) {
            PopWriter.putSettled(batch, group, settled);
        }
    }

    /** Mastership ends. */
    void stop(Refusal refusal) {
        writing.addAll(take());
        refuseAll(writing, refusal);
    }

    /** There was no look. */
    private void refuse(Refusal refusal) {
        Queue<Acknowledgement> refused;
        synchronized (waiting) {
            refused = take();
            isLookDue = false;
        }
        refuseAll(refused, refusal);
    }

    private static void refuseAll(Queue<Acknowledgement> refused, Refusal refusal) {
        while (!refused.isEmpty()) {
            refused.remove().reply.refused(refusal);
        }
    }

    private Queue<Acknowledgement> take() {
        synchronized (waiting) {
            Queue<Acknowledgement> taken = new ArrayDeque<>(waiting);
            waiting.clear();
            return taken;
        }
    }
}
