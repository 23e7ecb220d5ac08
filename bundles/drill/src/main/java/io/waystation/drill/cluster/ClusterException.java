package io.waystation.drill.cluster;

/** Signals a problem with a local cluster that the user can act on. */
public final class ClusterException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message that is shown to the user. */
    public ClusterException(String message) {
        super(message);
    }

    public ClusterException(String message, Throwable cause) {
        super(message, cause);
    }
}
