package io.waystation.launcher.home;

/** Thrown when another node is running in the same home directory (exit code 3). */
public final class AlreadyRunningException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public AlreadyRunningException(String message) {
        super(message);
    }
}
