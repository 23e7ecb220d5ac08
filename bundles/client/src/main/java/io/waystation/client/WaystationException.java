package io.waystation.client;

import org.jspecify.annotations.Nullable;

/** A failed client operation; {@link Failure} describes the categories. */
public final class WaystationException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The {@link #responseCode} when no server responded. */
    public static final int NO_RESPONSE = -1;

    private final Failure failure;
    private final int responseCode;

    WaystationException(Failure failure, String message) {
        this(failure, NO_RESPONSE, message, null);
    }

    WaystationException(
            Failure failure, int responseCode, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.failure = failure;
        this.responseCode = responseCode;
    }

    public Failure failure() {
        return failure;
    }

    /** Returns the server's RocketMQ response code, or {@link #NO_RESPONSE}. */
    public int responseCode() {
        return responseCode;
    }

    /** Returns false only if the operation certainly had no effect. */
    public boolean mayHaveHappened() {
        return failure == Failure.UNCERTAIN;
    }
}
