package io.waystation.simulation.embedded;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.management.api.ApiRequest;
import io.waystation.management.api.HttpApi;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An in-process client of a node's HTTP API that authenticates with the local key, as the command
 * line on that machine does. Thread-safe.
 */
public final class NodeApi {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpApi api;
    private final String token;

    /** Thrown if a request or command fails, or if the node is not running. */
    public static final class Refused extends RuntimeException {
        private final JsonNode body;

        Refused(String message) {
            this(message, JSON.missingNode());
        }

        Refused(String message, JsonNode body) {
            super(message);
            this.body = body;
        }

        public JsonNode body() {
            return body;
        }
    }

    NodeApi(HttpApi api, String localKey) {
        this.api = api;
        token =
                call("POST", "/session", Map.of(), "", Map.of("localKey", localKey))
                        .path("token")
                        .asText();
    }

    private NodeApi(NodeApi local, JsonNode session) {
        api = local.api;
        token = session.path("token").asText();
    }

    /** Returns a client that sends the given bearer token. */
    public NodeApi withToken(String bearer) {
        return new NodeApi(this, JSON.createObjectNode().put("token", bearer));
    }

    /** Creates the first administrator and returns a client that is signed in as that user. */
    public NodeApi setUp(String code) {
        Map<String, String> body =
                Map.of("code", code, "name", "admin", "password", "password-of-admin");
        return new NodeApi(this, post("/set-up", body));
    }

    /** Returns a client that is signed in as the administrator of {@link #setUp}. */
    public NodeApi asAdministrator() {
        return new NodeApi(
                this, post("/session", Map.of("name", "admin", "password", "password-of-admin")));
    }

    public JsonNode get(String path) {
        return get(path, Map.of());
    }

    public JsonNode get(String path, Map<String, String> query) {
        return call("GET", path, query, token, Map.of());
    }

    public JsonNode post(String path, Map<String, ?> body) {
        return call("POST", path, Map.of(), token, body);
    }

    /** Sends a POST request whose body is a file's content. */
    public JsonNode upload(String path, byte[] content) {
        return send("POST", path, Map.of(), token, content);
    }

    public JsonNode put(String path, Map<String, ?> body) {
        return call("PUT", path, Map.of(), token, body);
    }

    public JsonNode put(String path, Map<String, String> query, Map<String, ?> body) {
        return call("PUT", path, query, token, body);
    }

    public JsonNode delete(String path) {
        return call("DELETE", path, Map.of(), token, Map.of());
    }

    public JsonNode delete(String path, Map<String, String> query) {
        return call("DELETE", path, query, token, Map.of());
    }

    private JsonNode call(
            String method,
            String path,
            Map<String, String> query,
            String bearer,
            Map<String, ?> body) {
        try {
            byte[] bytes = method.equals("GET") ? new byte[0] : JSON.writeValueAsBytes(body);
            return send(method, path, query, bearer, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode send(
            String method, String path, Map<String, String> query, String bearer, byte[] body) {
        Response response = exchange(method, path, query, bearer, body);
        try {
            JsonNode tree = JSON.readTree(response.body());
            if (response.status() >= 400) {
                throw new Refused(method + " " + path + ": " + tree.path("message").asText(), tree);
            }
            return tree;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A response, whether it reports success or an error. */
    public record Response(int status, Map<String, String> headers, String body) {}

    /** Sends any request, and returns its whole response. */
    public Response exchange(String method, String path, Map<String, String> query, String body) {
        return exchange(method, path, query, token, body.getBytes(StandardCharsets.UTF_8));
    }

    private Response exchange(
            String method, String path, Map<String, String> query, String bearer, byte[] body) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        AtomicInteger status = new AtomicInteger();
        Map<String, String> headers = new HashMap<>();
        try {
            api.serve(
                    new ApiRequest(method, path, query, "127.0.0.1"),
                    bearer,
                    new ByteArrayInputStream(body),
                    (code, given) -> {
                        status.set(code);
                        headers.putAll(given);
                        return out;
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Response(status.get(), headers, out.toString(StandardCharsets.UTF_8));
    }
}
