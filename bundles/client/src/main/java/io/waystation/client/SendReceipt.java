package io.waystation.client;

import io.waystation.wire.body.MessageQueue;

import org.jspecify.annotations.Nullable;

/** The acknowledgement of a stored message. Immutable. */
public final class SendReceipt {

    /** The durability of a stored message. */
    public enum Safety {
        /** Stored with the full durability guarantee of the broker group. */
        STORED,
        /** Stored, but the disk flush timed out. */
        FLUSH_DISK_TIMEOUT,
        /** Stored on the master, but replication timed out. */
        FLUSH_SLAVE_TIMEOUT,
        /** Stored on the master; there is no slave. */
        SLAVE_NOT_AVAILABLE
    }

    private final String id;
    private final String brokerMessageId;
    private final MessageQueue queue;
    private final long offset;
    private final Safety safety;
    private final int attempts;
    private final boolean resent;
    private final boolean isRepeat;
    private final @Nullable String recallHandle;

    SendReceipt(
            String id,
            String brokerMessageId,
            MessageQueue queue,
            long offset,
            Safety safety,
            int attempts,
            boolean resent,
            boolean isRepeat,
            @Nullable String recallHandle) {
        this.id = id;
        this.brokerMessageId = brokerMessageId;
        this.queue = queue;
        this.offset = offset;
        this.safety = safety;
        this.attempts = attempts;
        this.resent = resent;
        this.isRepeat = isRepeat;
        this.recallHandle = recallHandle;
    }

    /**
     * Returns the producer-assigned message id, which stays the same when the message is resent.
     */
    public String id() {
        return id;
    }

    /** Returns the broker-assigned id, which {@link Admin#message} accepts. */
    public String brokerMessageId() {
        return brokerMessageId;
    }

    public MessageQueue queue() {
        return queue;
    }

    /** Returns the message's offset in its queue. */
    public long offset() {
        return offset;
    }

    public Safety safety() {
        return safety;
    }

    /** Returns the number of attempts that the send took, at least 1. */
    public int attempts() {
        return attempts;
    }

    /**
     * Returns whether an attempt with an unknown outcome was retried, so that a duplicate may
     * exist.
     */
    public boolean resent() {
        return resent;
    }

    /**
     * Returns true if the broker stored nothing, because the message repeats one that it has. The
     * queue, offset and broker's id are then those of the original. Brokers before 1.2.0 and
     * RocketMQ never say so.
     */
    public boolean isRepeat() {
        return isRepeat;
    }

    /** Returns the handle for {@link Producer#recall}, or null if the message is not scheduled. */
    public @Nullable String recallHandle() {
        return recallHandle;
    }

    @Override
    public String toString() {
        return id
                + " in "
                + queue
                + " at "
                + offset
                + (resent ? ", resent" : "")
                + (isRepeat ? ", repeat" : "");
    }
}
