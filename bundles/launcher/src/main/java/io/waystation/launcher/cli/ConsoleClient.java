package io.waystation.launcher.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.NodeState;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Somebody who is signed in at the HTTP API of a node's console. What it refuses is thrown as a
 * {@link StartException} with its own words.
 */
public final class ConsoleClient implements AutoCloseable {

    /** In the node's data, for the node's user alone. */
    private static final String LOCAL_KEY = "local-key";

    /** In the node's data, where its console speaks HTTPS with a certificate that it has made. */
    private static final String OWN_CERTIFICATE = "console-tls/certificate.pem";

    private static final int OK_MAX = 299;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http;
    private final String root;
    private final Duration limit;
    private String token = "";

    private ConsoleClient(String url, Duration limit, HttpClient.Builder builder) {
        root = url.replaceAll("/+$", "") + "/api/v1";
        this.limit = limit;
        http = builder.connectTimeout(limit).build();
    }

    /**
     * Signs in at the node that runs on a home, by the key that only the node's user can read.
     *
     * @param limit for each request
     */
    public static ConsoleClient local(Home home, Duration limit) throws IOException {
        if (!NodeLock.isTaken(home.requireAccess())) {
            throw new StartException(
                    "No node runs on " + home.root() + ": --console says where there is one");
        }
        String url =
                NodeState.read(home)
                        .map(state -> state.roles().get(Role.CONSOLE.word()))
                        .orElseThrow(
                                () ->
                                        new StartException(
                                                "The node has no console, or is not ready:"
                                                        + " --console says where another is"));
        Path own = home.data().resolve(OWN_CERTIFICATE);
        HttpClient.Builder builder = HttpClient.newBuilder();
        if (Files.exists(own)) {
            builder.sslContext(trusting(own));
        }
        ConsoleClient client = new ConsoleClient(url, limit, builder);
        // An answer tells that the console is up, and the key is this life's.
        JsonNode unused = client.get("/openapi.json");
        Path key = home.data().resolve(LOCAL_KEY);
        client.signIn(Map.of("localKey", Files.readString(key).strip()));
        return client;
    }

    /**
     * Signs in as a user.
     *
     * @param limit for each request
     */
    static ConsoleClient of(String url, String name, String password, Duration limit) {
        ConsoleClient client = new ConsoleClient(url, limit, HttpClient.newBuilder());
        client.signIn(Map.of("name", name, "password", password));
        return client;
    }

    /** Uses a long-lived API token instead of signing in. */
    static ConsoleClient withToken(String url, String token, Duration limit) {
        ConsoleClient client = new ConsoleClient(url, limit, HttpClient.newBuilder());
        client.token = token.strip();
        return client;
    }

    /** Beside those that Java trusts: the console may have been given another one since. */
    private static SSLContext trusting(Path certificate) throws IOException {
        Path authorities = Path.of(System.getProperty("java.home"), "lib/security/cacerts");
        try (InputStream in = Files.newInputStream(certificate)) {
            KeyStore store = KeyStore.getInstance(authorities.toFile(), (char[]) null);
            store.setCertificateEntry(
                    "node", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, factory.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new StartException("The console's certificate cannot be read: " + e, e);
        }
    }

    private void signIn(Map<String, String> secrets) {
        token = post("/session", secrets).path("token").asText();
    }

    /** A name as a part of a path. */
    public static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    public JsonNode get(String path) {
        return send(request(path).GET());
    }

    public JsonNode post(String path, Map<String, ?> body) {
        return sendJson("POST", path, body);
    }

    public JsonNode put(String path, Map<String, ?> body) {
        return sendJson("PUT", path, body);
    }

    private JsonNode sendJson(String method, String path, Map<String, ?> body) {
        try {
            return send(
                    request(path)
                            .method(
                                    method,
                                    HttpRequest.BodyPublishers.ofString(
                                            JSON.writeValueAsString(body))));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    public void delete(String path) {
        JsonNode unused = send(request(path).DELETE());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(root + path))
                .timeout(limit)
                .header("Authorization", "Bearer " + token);
    }

    private JsonNode send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> answer =
                    http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            JsonNode body = JSON.readTree(answer.body());
            if (answer.statusCode() > OK_MAX) {
                throw new StartException(body.path("message").asText(answer.body()));
            }
            return body;
        } catch (IOException e) {
            throw new StartException("The console at " + root + " does not answer: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("Interrupted", e);
        }
    }

    /** Ends the session; the next sign-in is another. */
    @Override
    public void close() {
        try {
            delete("/session");
        } catch (StartException gone) {
            // It ends by itself.
        }
        http.close();
    }
}
