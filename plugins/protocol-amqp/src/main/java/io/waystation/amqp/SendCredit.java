package io.waystation.amqp;

import io.waystation.spi.protocol.queue.QueueConnection;

/**
 * The credit of a link on which the client sends. It follows the bytes that the connection may
 * hold, so that the node keeps reading the client's other frames while all of its sends are
 * blocked.
 */
final class SendCredit {
    /** Before the size of the link's messages is known. */
    private static final int INITIAL = 100;

    /** A client that does not wait for outcomes shows that by its second unsettled send. */
    private static final int MIN = 2;

    private static final int MAX = 1_000;

    /** The largest size is forgotten over about this many messages. */
    private static final int MEMORY_MESSAGES = 256;

    private final Client client;
    private int credit;
    private int unconfirmed;
    private long largestBytes;
    private boolean isPipelining;

    SendCredit(Client client) {
        this.client = client;
    }

    boolean isExhausted() {
        return credit == 0;
    }

    /** Returns whether the client has ever sent without waiting for the previous outcome. */
    boolean isPipelining() {
        return isPipelining;
    }

    void onArrived(long bytes) {
        credit--;
        isPipelining |= unconfirmed > 0;
        client.sendingLinks += unconfirmed++ == 0 ? 1 : 0;
        largestBytes =
                Math.max(
                        QueueConnection.SEND_OVERHEAD_BYTES + bytes,
                        largestBytes - largestBytes / MEMORY_MESSAGES);
    }

    void onCompleted() {
        client.sendingLinks -= --unconfirmed == 0 ? 1 : 0;
    }

    /** Returns the credit to add now. It is added in steps, to save flow frames. */
    int takeGrant() {
        long windowBytes = client.queues.sendWindowBytes() / Math.max(1, client.sendingLinks);
        int target = largestBytes == 0 ? INITIAL : Math.clamp(windowBytes / largestBytes, MIN, MAX);
        int missing = target - credit - unconfirmed;
        int grant = missing > target / 4 ? missing : 0;
        credit += grant;
        return grant;
    }
}
