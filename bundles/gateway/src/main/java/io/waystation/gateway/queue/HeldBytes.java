package io.waystation.gateway.queue;

import io.waystation.gateway.session.Caller;

/**
 * The memory of the messages that a connection's transactions hold back. It never stops the
 * reading, because only a commit releases it.
 */
final class HeldBytes {
    private static final long BYTES_MAX = 2 << 20;

    private final Caller caller;
    private final Departure departure;
    private long heldBytes;

    HeldBytes(Caller caller, Departure departure) {
        this.caller = caller;
        this.departure = departure;
    }

    /** Returns whether further bytes may be held back, and then counts them. */
    boolean hold(long bytes) {
        boolean hasRoom =
                heldBytes + bytes <= BYTES_MAX
                        && !departure.isAbandoned()
                        && caller.memory().reserveRequestBytes(bytes);
        heldBytes += hasRoom ? bytes : 0;
        return hasRoom;
    }

    void release(long bytes) {
        heldBytes -= bytes;
        if (!departure.isAbandoned()) {
            caller.memory().reserveRequestBytes(-bytes);
        }
    }
}
