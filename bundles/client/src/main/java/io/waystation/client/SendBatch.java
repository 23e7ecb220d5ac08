package io.waystation.client;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The messages of one send request. Owned by one thread at a time: the one that sends the request
 * or handles its response.
 */
final class SendBatch {

    final Lane lane;

    /**
     * The messages of the batch, without those that were removed because they expired. The list is
     * replaced, never modified.
     */
    volatile List<PendingSend> sends;

    /** The initial number of messages, including any that have since expired. */
    final int size;

    /** Whether the batch has reached its limit of bytes or messages. */
    final boolean isFull;

    final long createdNs = System.nanoTime();

    int attempts;

    /**
     * The broker group on which the last attempt failed. A retry uses it only if no other group is
     * available.
     */
    @Nullable String failedBroker;

    SendBatch(Lane lane, List<PendingSend> sends, boolean isFull) {
        this.isFull = isFull;
        this.lane = lane;
        this.sends = sends;
        size = sends.size();
    }
}
