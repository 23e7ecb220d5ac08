package io.waystation.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.waystation.spi.protocol.ProtocolException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/**
 * A response with a JSON object.
 *
 * @param onLost runs if the response could not be written
 */
@SuppressWarnings("ArrayRecordComponent")
record Response(HttpResponseStatus status, byte[] json, Runnable onLost) {
    private static final Logger LOG = LoggerFactory.getLogger(Response.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    static Response ok(Map<String, ?> fields) {
        return new Response(HttpResponseStatus.OK, encode(fields), () -> {});
    }

    static Response error(HttpResponseStatus status, String code, String message) {
        return new Response(
                status, encode(new TreeMap<>(Map.of("code", code, "message", message))), () -> {});
    }

    static Response of(Throwable failure) {
        return of(failure, Map.of());
    }

    /** Returns an error with further fields. */
    static Response of(Throwable failure, Map<String, ?> details) {
        Map<String, Object> fields = describe(failure);
        fields.putAll(details);
        HttpResponseStatus status =
                unwrap(failure) instanceof ProtocolException known
                        ? statusOf(known.reason())
                        : HttpResponseStatus.INTERNAL_SERVER_ERROR;
        return new Response(status, encode(fields), () -> {});
    }

    /** Returns the fields of an error. */
    static Map<String, Object> describe(Throwable failure) {
        if (unwrap(failure) instanceof ProtocolException known) {
            return new TreeMap<>(
                    Map.of(
                            "code",
                            known.reason().name(),
                            "message",
                            String.valueOf(known.getMessage())));
        }
        LOG.error("Failed to serve an HTTP request", failure);
        return new TreeMap<>(
                Map.of("code", "INTERNAL", "message", "the request failed; see the node's log"));
    }

    static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }

    Response whenLost(Runnable action) {
        return new Response(status, json, action);
    }

    Map<String, String> headers() {
        return status.equals(HttpResponseStatus.UNAUTHORIZED)
                ? Map.of(
                        "Content-Type",
                        "application/json",
                        "WWW-Authenticate",
                        "Basic realm=\"Waystation\"")
                : Map.of("Content-Type", "application/json");
    }

    private static HttpResponseStatus statusOf(ProtocolException.Reason reason) {
        return switch (reason) {
            case INVALID, FILTER_INVALID -> HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case FORBIDDEN -> HttpResponseStatus.FORBIDDEN;
            case TOPIC_UNKNOWN, GROUP_UNKNOWN -> HttpResponseStatus.NOT_FOUND;
            case FILTER_CONFLICT -> HttpResponseStatus.CONFLICT;
            case RECEIPT_INVALID, ALREADY_ENDED -> HttpResponseStatus.GONE;
            case TOO_LARGE -> HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE;
            case RATE_LIMITED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case BUSY, UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case IN_DOUBT -> HttpResponseStatus.GATEWAY_TIMEOUT;
            default -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }

    private static byte[] encode(Map<String, ?> fields) {
        try {
            return (JSON.writeValueAsString(fields) + "\n").getBytes(StandardCharsets.UTF_8);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
