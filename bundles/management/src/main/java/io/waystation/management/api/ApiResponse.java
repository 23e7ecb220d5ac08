package io.waystation.management.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/** The destination to which the API writes the HTTP response for one request. */
public interface ApiResponse {

    /**
     * Starts the response and returns the stream for its body. A second call discards the response
     * that the first call started.
     *
     * @throws IOException if a part of the earlier response has already been sent
     */
    OutputStream begin(int status, Map<String, String> headers) throws IOException;

    /** Sends a JSON response. */
    default void json(int status, Object body) throws IOException {
        begin(status, Map.of("Content-Type", Json.MEDIA_TYPE)).write(Json.bytes(body));
    }

    /** Sends an error response, with the HTTP status that corresponds to the exception's reason. */
    default void error(ManagementException error) throws IOException {
        int status =
                switch (error.reason()) {
                    case INVALID -> 400;
                    case NOT_SIGNED_IN, WRONG_SECRET -> 401;
                    case NOT_ALLOWED -> 403;
                    case NOT_FOUND -> 404;
                    case CONFLICT -> 409;
                    case LOCKED -> 429;
                    case FAILED -> 503;
                };
        json(status, new ApiError(error.reason(), error.getMessage()));
    }

    /** The body of every error response. */
    record ApiError(Reason reason, String message) {}
}
