package io.waystation.wire.body;

import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

/** Signals a malformed JSON body. The response code is INVALID_PARAMETER. */
public final class BodyException extends WireException {

    private static final long serialVersionUID = 1L;

    BodyException(String message) {
        super(ResponseCode.INVALID_PARAMETER, "body: " + message);
    }
}
