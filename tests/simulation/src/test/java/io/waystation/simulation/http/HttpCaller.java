package io.waystation.simulation.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;

/** An application's requests to one node's HTTP port. */
record HttpCaller(int port, HttpClient client) {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    HttpCaller(int port) {
        this(port, HTTP);
    }

    record Result(int status, JsonNode json) {
        JsonNode ok() {
            assertEquals(200, status, json.toString());
            return json;
        }

        /** Returns the status and the code of an error. */
        String error() {
            return status + " " + json.path("code").asText();
        }
    }

    JsonNode post(String path) throws Exception {
        return post(path, "");
    }

    JsonNode post(String path, String body) throws Exception {
        return call("POST", path, body).ok();
    }

    JsonNode get(String path) throws Exception {
        return call("GET", path, "").ok();
    }

    Result call(String method, String path, String body) throws Exception {
        return call(method, path, body.getBytes(StandardCharsets.UTF_8));
    }

    Result call(String method, String path, byte[] body, String... headers) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response =
                client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return new Result(response.statusCode(), JSON.readTree(response.body()));
    }
}
