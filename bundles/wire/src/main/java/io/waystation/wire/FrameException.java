package io.waystation.wire;

/** Signals a malformed frame. No response is possible, so the connection is closed. */
public final class FrameException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public FrameException(String message) {
        super(message);
    }
}
