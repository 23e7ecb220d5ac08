package io.waystation.launcher.home;

/**
 * Thrown when the node cannot start or a command cannot continue (exit code 1). The message is
 * shown to the operator.
 */
public final class StartException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public StartException(String message) {
        super(message);
    }

    public StartException(String message, Throwable cause) {
        super(message, cause);
    }
}
