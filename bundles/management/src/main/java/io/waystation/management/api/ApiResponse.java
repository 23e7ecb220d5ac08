package io.waystation.management.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The destination to which the API writes the HTTP response for one request. */
public interface ApiResponse {
    /** The header that lists the broker groups which a response omits, separated by commas. */
    String UNKNOWN_GROUPS_HEADER = "X-Unknown-Broker-Groups";

    /**
     * Starts the response and returns the stream for its body. A second call discards the response
     * that the first call started.
     *
     * @throws IOException if a part of the earlier response has already been sent
     */
    OutputStream begin(int status, Map<String, String> headers) throws IOException;

    /** Returns a response that names the broker groups which it omits, if there are any. */
    default ApiResponse omitting(List<String> groups) {
        if (groups.isEmpty()) {
            return this;
        }
        return (status, headers) -> {
            Map<String, String> all = new HashMap<>(headers);
            all.put(UNKNOWN_GROUPS_HEADER, String.join(",", groups));
            return begin(status, all);
        };
    }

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
        json(status, ApiError.of(error));
    }

    /**
     * The body of every error response.
     *
     * @param code the stable code of the first problem, or the reason if it has none
     * @param arguments the variable parts of that problem's message
     * @param field the request field to correct; empty if there is no single one
     */
    record ApiError(
            Reason reason, String message, String code, List<Text> arguments, String field) {
        static ApiError of(ManagementException error) {
            Optional<Text> first = declared(error.text()).findFirst();
            return new ApiError(
                    error.reason(),
                    error.getMessage(),
                    first.map(Text::code).orElse(error.reason().name()),
                    first.map(Text::arguments).orElse(List.of()),
                    error.text().field());
        }

        private static Stream<Text> declared(Text text) {
            return text.code().isEmpty()
                    ? text.arguments().stream().flatMap(ApiError::declared)
                    : Stream.of(text);
        }
    }
}
