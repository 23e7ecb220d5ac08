package io.waystation.wire;

/**
 * Signals a request that cannot be served. The client receives the {@link #responseCode} and the
 * message as its response. Thrown by header and body decoders and by handlers; the connection stays
 * open.
 */
public class WireException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int responseCode;

    /**
     * Creates the exception.
     *
     * @param responseCode one of {@link ResponseCode}
     * @param message the error text for the client, which becomes the response's remark
     */
    public WireException(int responseCode, String message) {
        super(message);
        this.responseCode = responseCode;
    }

    public final int responseCode() {
        return responseCode;
    }
}
