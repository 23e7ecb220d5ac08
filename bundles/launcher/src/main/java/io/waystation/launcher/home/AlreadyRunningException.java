package io.waystation.launcher.home;

/** Another node runs on the same home (exit code 3). */
public final class AlreadyRunningException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public AlreadyRunningException(String message) {
        super(message);
    }
}
