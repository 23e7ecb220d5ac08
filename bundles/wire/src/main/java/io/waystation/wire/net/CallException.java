package io.waystation.wire.net;

import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

/** Signals that a call received no response. */
public final class CallException extends WireException {

    private static final long serialVersionUID = 1L;

    /** The reason for the missing response. */
    public enum Reason {
        /** The call timed out; the request may have been applied. */
        TIMEOUT,
        /** The connection was lost; the request may have been applied. */
        CLOSED,
        /** Too many calls in flight; the request was not sent. */
        OVERLOADED,
        /** No connection; the request was not sent. */
        NOT_CONNECTED
    }

    private final Reason reason;

    CallException(Reason reason, String message) {
        super(
                reason == Reason.OVERLOADED
                        ? ResponseCode.SYSTEM_BUSY
                        : ResponseCode.SERVICE_NOT_AVAILABLE,
                message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
