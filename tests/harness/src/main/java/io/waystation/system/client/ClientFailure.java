package io.waystation.system.client;

import org.jspecify.annotations.Nullable;

/** A client's exception, carried over from its class loader. */
public final class ClientFailure extends RuntimeException {
    private final String kind;
    private final int code;

    /**
     * @param kind simple name of the client's exception class
     * @param code response code, or -1 when the exception has none
     */
    public ClientFailure(String kind, int code, @Nullable String message) {
        super(kind + " (code " + code + "): " + message);
        this.kind = kind;
        this.code = code;
    }

    public String kind() {
        return kind;
    }

    /** The server's or the client's response code, -1 when there is none. */
    public int code() {
        return code;
    }
}
