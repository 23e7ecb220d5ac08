package io.waystation.apiclient;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsFiles;

import org.jspecify.annotations.Nullable;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

import javax.net.ssl.SSLException;

/** A session with a node's HTTP API. Every failure is an {@link ApiException}. Not thread-safe. */
public final class ApiClient implements AutoCloseable {

    /**
     * The name of the key file in the node's data directory, which only the node's user can read.
     */
    private static final String LOCAL_KEY = "local-key";

    private static final int CONFIGURE_ATTEMPTS_MAX = 5;

    private static final int OK_MAX = 299;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http;
    private final String url;
    private final Duration timeout;
    private final SortedSet<String> unknownGroups = new TreeSet<>();
    private String token = "";

    private ApiClient(String url, Duration timeout, HttpClient.Builder builder) {
        this.url = validated(url.replaceAll("/+$", ""));
        this.timeout = timeout;
        // Over http://, the default would offer an upgrade to HTTP/2, which some proxies mishandle.
        http = builder.version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout).build();
    }

    private static String validated(String url) {
        try {
            HttpRequest.Builder _ = HttpRequest.newBuilder(URI.create(url));
            return url;
        } catch (IllegalArgumentException e) {
            throw new ApiException(
                    "Invalid console address '" + url + "'; use a URL such as https://host:8180",
                    e);
        }
    }

    /**
     * Signs in to a node on this machine with the key in its data directory.
     *
     * @param timeout the timeout of each request
     */
    public static ApiClient local(String url, Path dataDirectory, Duration timeout) {
        ApiClient client = new ApiClient(url, timeout, trustingNode(dataDirectory));
        return client.signIn(() -> Map.of("localKey", client.localKey(dataDirectory)));
    }

    /**
     * Signs in to a node on this machine as a user, and trusts that node's certificate.
     *
     * @param timeout the timeout of each request
     */
    public static ApiClient local(
            String url, Path dataDirectory, String name, String password, Duration timeout) {
        ApiClient client = new ApiClient(url, timeout, trustingNode(dataDirectory));
        return client.signIn(() -> Map.of("name", name, "password", password));
    }

    /**
     * Runs the readiness check of a node on this machine, without signing in.
     *
     * @throws ApiException with the reason, if the node is not ready or does not respond
     */
    public static void requireReady(String url, Path dataDirectory, Duration timeout) {
        ApiClient client = new ApiClient(url, timeout, trustingNode(dataDirectory));
        try {
            JsonNode _ =
                    client.send(HttpRequest.newBuilder(URI.create(client.url + "/health/ready")));
        } finally {
            client.http.shutdownNow();
        }
    }

    private static HttpClient.Builder trustingNode(Path dataDirectory) {
        return HttpClient.newBuilder().sslContext(LocalTrust.of(dataDirectory).api());
    }

    private String localKey(Path dataDirectory) {
        // Wait until the node responds before reading its key file. A node writes a new key at each
        // start, and does so before it responds to any request.
        HttpResponse<byte[]> _ = exchange(HttpRequest.newBuilder(URI.create(url + "/health/live")));
        try {
            return Files.readString(dataDirectory.resolve(LOCAL_KEY)).strip();
        } catch (IOException e) {
            throw new ApiException("Cannot read the node's key: " + e, e);
        }
    }

    /**
     * Signs in as a user.
     *
     * @param timeout the timeout of each request
     */
    public static ApiClient of(String url, String name, String password, Duration timeout) {
        return of(url, name, password, timeout, null);
    }

    /**
     * Signs in as a user.
     *
     * @param authorities a file of trusted CA certificates, or null for the JVM's default trust
     *     store
     */
    public static ApiClient of(
            String url,
            String name,
            String password,
            Duration timeout,
            @Nullable Path authorities) {
        ApiClient client = new ApiClient(url, timeout, trusting(authorities));
        return client.signIn(() -> Map.of("name", name, "password", password));
    }

    /** Creates a client that authenticates with a long-lived API token instead of signing in. */
    public static ApiClient withToken(String url, String token, Duration timeout) {
        return withToken(url, token, timeout, null);
    }

    /**
     * Creates a client that authenticates with an API token.
     *
     * @param authorities a file of trusted CA certificates, or null for the JVM's default trust
     *     store
     */
    public static ApiClient withToken(
            String url, String token, Duration timeout, @Nullable Path authorities) {
        ApiClient client = new ApiClient(url, timeout, trusting(authorities));
        client.token = token.strip();
        return client;
    }

    private static HttpClient.Builder trusting(@Nullable Path authorities) {
        if (authorities == null) {
            return HttpClient.newBuilder();
        }
        List<X509Certificate> trusted = TlsFiles.readCertificates("--console-ca", authorities);
        return HttpClient.newBuilder()
                .sslContext(TlsContexts.create(Optional::empty, () -> trusted));
    }

    private ApiClient signIn(Supplier<Map<String, String>> credentials) {
        try {
            token = post("/session", credentials.get()).path("token").asText();
            return this;
        } catch (ApiException e) {
            http.shutdownNow();
            throw e;
        }
    }

    /** URL-encodes a name for use in a request's path or query string. */
    public static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    public JsonNode get(String path) {
        return send(request(path).GET());
    }

    /** Returns the body of a download. */
    public byte[] download(String path) {
        HttpResponse<byte[]> response = exchange(request(path).GET());
        if (response.statusCode() > OK_MAX) {
            JsonNode _ = parse(response);
        }
        return response.body();
    }

    public JsonNode post(String path, Map<String, ?> body) {
        return sendJson("POST", path, body);
    }

    /** Sends a POST request whose body is the content of a file. */
    public JsonNode upload(String path, Path file) {
        try {
            return send(request(path).POST(HttpRequest.BodyPublishers.ofFile(file)));
        } catch (FileNotFoundException e) {
            throw new ApiException("Cannot read " + file + ": no such file, or no permission", e);
        }
    }

    public JsonNode put(String path, Map<String, ?> body) {
        return sendJson("PUT", path, body);
    }

    /**
     * Changes keys of the cluster's configuration, whatever its revision is. A new cluster also
     * changes its configuration itself, so a conflict is retried a few times.
     */
    public void configure(Map<String, String> changes) {
        for (int attempt = 1; ; attempt++) {
            long revision = get("/configuration").path("revision").asLong();
            try {
                JsonNode _ = post("/configuration", Map.of("changes", changes, "seen", revision));
                return;
            } catch (ApiException e) {
                if (!e.isConflict() || attempt == CONFIGURE_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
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

    public JsonNode delete(String path) {
        return send(request(path).DELETE());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + "/api/v1" + path))
                .header("Authorization", "Bearer " + token);
    }

    private JsonNode send(HttpRequest.Builder request) {
        return parse(exchange(request));
    }

    /** Returns the broker groups that the responses so far have omitted, sorted. */
    public List<String> unknownBrokerGroups() {
        return List.copyOf(unknownGroups);
    }

    /** Returns the JSON body of a response, or throws the error that it reports. */
    private JsonNode parse(HttpResponse<byte[]> response) {
        response.headers()
                .firstValue("X-Unknown-Broker-Groups")
                .ifPresent(names -> unknownGroups.addAll(List.of(names.split(","))));
        String status = "HTTP " + response.statusCode() + " from " + url;
        try {
            JsonNode body = JSON.readTree(response.body());
            if (response.statusCode() > OK_MAX) {
                throw new ApiException(
                        body.path("message").asText(body.path("reason").asText(status)),
                        response.statusCode());
            }
            return body;
        } catch (IOException e) {
            throw new ApiException(status + ": the response is not JSON", e);
        }
    }

    private HttpResponse<byte[]> exchange(HttpRequest.Builder request) {
        try {
            return http.send(
                    request.timeout(timeout).build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (SSLException e) {
            throw new ApiException(
                    "TLS with "
                            + url
                            + " failed ("
                            + e.getMessage()
                            + "): check the URL, and name the console's CA with --console-ca",
                    e);
        } catch (IOException e) {
            throw new ApiException("The console at " + url + " does not respond: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException("Interrupted", e);
        }
    }

    /** Signs out. */
    @Override
    public void close() {
        try {
            delete("/session");
        } catch (ApiException ignored) {
            // A failed sign-out is harmless, because the session expires automatically.
        }
        http.close();
    }
}
