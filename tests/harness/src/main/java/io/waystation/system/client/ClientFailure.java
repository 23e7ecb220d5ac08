package io.waystation.system.client;

import org.jspecify.annotations.Nullable;

/**
 * Wraps a RocketMQ client exception in a type that is visible outside the client's class loader.
 */
public final class ClientFailure extends RuntimeException {
    private final String kind;
    private final int code;

    /**
     * Creates a failure from the details of a client exception.
     *
     * @param kind the simple name of the client's exception class
     * @param code the response code, or -1 if the exception has none
     */
    public ClientFailure(String kind, int code, @Nullable String message) {
        super(kind + " (code " + code + "): " + message);
        this.kind = kind;
        this.code = code;
    }

    public String kind() {
        return kind;
    }

    /** Returns the server's or the client's response code, or -1 if there is none. */
    public int code() {
        return code;
    }
}
