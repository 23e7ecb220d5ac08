package io.waystation.gateway.session;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

/** Limits the calls in progress on one connection. Confined to the connection's thread. */
final class CallLimit {
    private final int max;
    private int count;
    private boolean haveOverlapped;

    CallLimit(int max) {
        this.max = max;
    }

    void acquire() {
        if (count == max) {
            throw new ProtocolException(
                    Reason.BUSY, max + " calls are in progress on this connection");
        }
        haveOverlapped |= count > 0;
        count++;
    }

    /** Returns whether two calls have ever been in progress at once. */
    boolean haveOverlapped() {
        return haveOverlapped;
    }

    void release() {
        count--;
    }
}
