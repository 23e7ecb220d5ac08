package io.waystation.client;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The messages of one send request. Owned by one thread at a time: the one that sends the request
 * or handles its response.
 */
final class SendBatch {

    final Lane lane;

    /** The remaining messages. The list is replaced, never modified. */
    volatile List<PendingSend> sends;

    /** The initial number of messages, including any that have since expired. */
    final int size;

    int attempts;

    /**
     * The broker group of the last failed attempt, which is retried only if no other is available.
     */
    @Nullable String failedBroker;

    SendBatch(Lane lane, List<PendingSend> sends) {
        this.lane = lane;
        this.sends = sends;
        size = sends.size();
    }
}
