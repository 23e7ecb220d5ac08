package io.waystation.launcher.home;

/** The node cannot start or go on (exit code 1); the message is a sentence for the operator. */
public final class StartException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public StartException(String message) {
        super(message);
    }

    public StartException(String message, Throwable cause) {
        super(message, cause);
    }
}
