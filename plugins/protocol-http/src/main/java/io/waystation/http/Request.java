package io.waystation.http;

import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.waystation.spi.protocol.ProtocolException;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A complete request. Each query parameter must be taken once, so that a misspelled one is an
 * error. Methods throw a {@link ProtocolException} for bad input. Not thread-safe.
 */
final class Request {
    private final HttpRequest head;
    private final ByteBuffer body;
    private final List<String> path;
    private final Map<String, List<String>> parameters;

    Request(HttpRequest head, ByteBuffer body) {
        this.head = head;
        this.body = body;
        // Raw UTF-8, which curl does not escape, arrives as one character for each byte.
        String uri =
                new String(
                        head.uri().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        try {
            QueryStringDecoder decoder =
                    new QueryStringDecoder(
                            uri, StandardCharsets.UTF_8, true, Integer.MAX_VALUE, true);
            path =
                    Stream.of(decoder.rawPath().split("/", -1))
                            .skip(1)
                            .map(QueryStringDecoder::decodeComponent)
                            .toList();
            parameters = new LinkedHashMap<>(decoder.parameters());
        } catch (IllegalArgumentException e) {
            throw invalid("the URL has a malformed escape; write % as %25");
        }
        if (parameters.toString().indexOf('\uFFFD') >= 0) {
            throw invalid("the query is not UTF-8");
        }
    }

    String method() {
        return head.method().name();
    }

    /** Returns the decoded segments of the path. */
    List<String> path() {
        return path;
    }

    ByteBuffer body() {
        return body;
    }

    /** Returns this request, and refuses it if it has a body. */
    Request withoutBody() {
        if (body.hasRemaining()) {
            throw invalid("this request takes its arguments in the query, and has no body");
        }
        return this;
    }

    /** Returns a header's value, or an empty string. */
    String header(String name) {
        return head.headers().get(name, "");
    }

    List<String> takeAll(String name) {
        List<String> values = parameters.remove(name);
        return values == null ? List.of() : values;
    }

    String take(String name, String fallback) {
        List<String> values = takeAll(name);
        if (values.size() > 1) {
            throw invalid("the parameter " + name + " must be given only once");
        }
        return values.isEmpty() ? fallback : values.getFirst();
    }

    String takeRequired(String name) {
        String value = take(name, "");
        if (value.isEmpty()) {
            throw invalid("the parameter " + name + " is required");
        }
        return value;
    }

    long takeNumber(String name, long fallback, long min, long max) {
        String text = take(name, Long.toString(fallback));
        if (!text.matches("[0-9]{1,18}")
                || Long.parseLong(text) < min
                || Long.parseLong(text) > max) {
            throw invalid("%s must be a whole number from %d to %d".formatted(name, min, max));
        }
        return Long.parseLong(text);
    }

    /** Returns the parameters whose names have a prefix, without that prefix. */
    Map<String, String> takePrefixed(String prefix) {
        Map<String, String> found = new LinkedHashMap<>();
        for (String name : List.copyOf(parameters.keySet())) {
            if (name.startsWith(prefix)) {
                found.put(name.substring(prefix.length()), take(name, ""));
            }
        }
        return found;
    }

    /**
     * Refuses the parameters that were not taken.
     *
     * @param known the operation's parameters, for the error
     */
    void requireNoOther(String known) {
        if (!parameters.isEmpty()) {
            throw invalid(
                    "unknown parameters " + parameters.keySet() + "; this request takes " + known);
        }
    }

    static ProtocolException invalid(String message) {
        return new ProtocolException(ProtocolException.Reason.INVALID, message);
    }
}
