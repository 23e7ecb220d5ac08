package io.waystation.apiclient;

import java.net.HttpURLConnection;

/** An API request was rejected or got no response. The message is meant for the operator. */
public final class ApiException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The HTTP status; 0 if there was no valid response. */
    private final int status;

    ApiException(String message, int status) {
        super(message);
        this.status = status;
    }

    ApiException(String message, Throwable cause) {
        super(message, cause);
        status = 0;
    }

    /** Returns whether the request contradicts the cluster's current state. */
    public boolean isConflict() {
        return status == HttpURLConnection.HTTP_CONFLICT;
    }

    /** Returns whether the object that the request names does not exist. */
    public boolean isNotFound() {
        return status == HttpURLConnection.HTTP_NOT_FOUND;
    }

    /** Returns whether the node responded, but did not accept the credentials or the session. */
    public boolean isUnauthorized() {
        return status == HttpURLConnection.HTTP_UNAUTHORIZED;
    }

    /** Returns whether the node did not respond, or could not do the work for now. */
    public boolean isUnavailable() {
        return status == 0 || status >= HttpURLConnection.HTTP_INTERNAL_ERROR;
    }
}
