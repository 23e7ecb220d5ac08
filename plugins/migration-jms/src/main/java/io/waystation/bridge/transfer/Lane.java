package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.JmsAddress;

import java.util.concurrent.TimeUnit;

import javax.jms.JMSException;
import javax.jms.Session;

/**
 * Moves the messages of one source, in order and in batches. One thread calls {@link #moveBatch}.
 */
abstract sealed class Lane permits InboundLane, OutboundLane {
    static final int BATCH_MESSAGES_MAX = 1_000;

    /** A batch ends with the message that reaches this size. */
    static final int BATCH_BYTES = 1 << 20;

    /** The same for most queues of a pattern, because a thousand of them may hold a batch. */
    static final int SMALL_BATCH_BYTES = 64 << 10;

    /** How long a lane waits for a message before it checks whether it must stop. */
    static final long IDLE_MS = 500;

    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(30);

    /** What a lane reads. */
    enum Source {
        /** The bridged destination. */
        DESTINATION,
        /** Its messages that were set aside, after an operator has asked for a retry. */
        ASIDE,
        REPLIES
    }

    final Transfer transfer;
    final Bridge bridge;
    final Source source;
    final Session session;

    /** The bridged destination in Waystation; a pattern only in a lane that serves all queues. */
    final JmsAddress local;

    private volatile long progressNs = System.nanoTime();
    private volatile Text obstacle = Text.EMPTY;

    Lane(Transfer transfer, Source source, Session session, JmsAddress local) {
        this.local = local;
        this.transfer = transfer;
        this.source = source;
        this.session = session;
        bridge = transfer.bridge;
    }

    /** Moves the next messages, or returns false after at most {@link #IDLE_MS} without any. */
    abstract boolean moveBatch() throws JMSException, InterruptedException;

    /** Notes that the lane is alive, and what it waits for, if anything. */
    final void report(Text currentObstacle) {
        obstacle = currentObstacle;
        progressNs = System.nanoTime();
    }

    /** Returns why the lane does not move; empty if it does. Thread-safe. */
    final Text obstacle() {
        return System.nanoTime() - progressNs > STALL_NS
                ? VendorErrors.unresponsive(bridge.broker())
                : obstacle;
    }

    final boolean movesReplies() {
        return source == Source.REPLIES;
    }

    final boolean movesTopic() {
        return bridge.movesTopic() && !movesReplies();
    }
}
