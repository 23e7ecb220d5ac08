package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.drill.TestCluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A minimal HTTP API client for tests. Not thread-safe. */
final class Api {

    private static final Pattern TOKEN = Pattern.compile("\"token\":\"([0-9a-f]+)\"");

    private final HttpClient client;
    private final String root;
    private String token = "";

    Api(String url) {
        this(url, HttpClient.newHttpClient());
    }

    Api(String url, HttpClient client) {
        root = url + "/api/v1";
        this.client = client;
    }

    /** Returns a client that sends a bearer token instead of signing in. */
    static Api withToken(String url, String token) {
        Api api = new Api(url);
        api.token = token;
        return api;
    }

    /** Creates the first administrator of a new node, and signs in. */
    static Api setUp(String url, Path home) throws Exception {
        Api api = new Api(url);
        // The first request starts the management service, which writes the setup code.
        assertEquals(401, api.call("GET", "/status", ""));
        Map<String, String> account =
                Map.of(
                        "code",
                        ConsoleNode.setupCode(home),
                        "name",
                        ConsoleNode.ADMINISTRATOR,
                        "password",
                        ConsoleNode.PASSWORD);
        assertEquals(
                200, api.call("POST", "/set-up", TestCluster.JSON.writeValueAsString(account)));
        assertEquals(200, api.signIn(ConsoleNode.ADMINISTRATOR, ConsoleNode.PASSWORD));
        return api;
    }

    /**
     * Signs in and returns the HTTP status. After status 200, later requests use this user's
     * session.
     */
    int signIn(String name, String password) throws IOException, InterruptedException {
        HttpResponse<String> response =
                send(
                        "POST",
                        "/session",
                        "{\"name\": \"%s\", \"password\": \"%s\"}".formatted(name, password));
        Matcher tokenMatch = TOKEN.matcher(response.body());
        if (tokenMatch.find()) {
            token = tokenMatch.group(1);
        }
        return response.statusCode();
    }

    /** Sends a request and returns the HTTP status. */
    int call(String method, String path, String body) throws IOException, InterruptedException {
        return send(method, path, body).statusCode();
    }

    /** Sends a GET request and returns the response body. */
    String get(String path) throws IOException, InterruptedException {
        return send("GET", path, "").body();
    }

    /** Sends a POST request and returns the response body. */
    String post(String path, String body) throws IOException, InterruptedException {
        return send("POST", path, body).body();
    }

    private HttpResponse<String> send(String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(root + path))
                        .header("Authorization", "Bearer " + token)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build();
        Gestures.record();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
