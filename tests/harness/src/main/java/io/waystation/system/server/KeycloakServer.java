package io.waystation.system.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keycloak with an empty in-memory database, on the loopback interface. It serves HTTPS with a CA
 * of its own. Its host name is {@code localhost}, which browsers regard as another site than
 * 127.0.0.1. Not thread-safe.
 */
public final class KeycloakServer implements AutoCloseable {
    private static final String ADMINISTRATOR = "admin";
    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, String> ENVIRONMENT =
            Map.of(
                    "JAVA_HOME",
                    System.getProperty("java.home"),
                    "JAVA_OPTS_APPEND",
                    "-XX:TieredStopAtLevel=1");

    private final int port = FreePorts.allocate(2);
    private final TlsIdentity authority;
    private final HttpClient http;
    private final ServerProcess process;

    private KeycloakServer(Path home, Path directory) throws IOException {
        CertificateIssuer issuer = new CertificateIssuer(directory);
        authority = issuer.authority("Keycloak CA", 2);
        Path keys =
                Files.write(
                        directory.resolve("server.p12"),
                        issuer.issue(authority, "keycloak", List.of("localhost"), 1)
                                .pkcs12("server", ADMINISTRATOR));
        http =
                HttpClient.newBuilder()
                        .sslContext(TlsContexts.create(Optional::empty, authority::chain))
                        .build();
        process =
                run(
                        home,
                        directory,
                        "Listening on: https://127\\.0\\.0\\.1:" + port,
                        "start",
                        "--optimized",
                        // A local cache opens no cluster ports.
                        "--cache=local",
                        "--hostname=" + url(),
                        "--http-host=127.0.0.1",
                        "--https-port=" + port,
                        "--http-management-host=127.0.0.1",
                        "--http-management-port=" + (port + 1),
                        "--https-key-store-file=" + keys,
                        "--https-key-store-password=" + ADMINISTRATOR,
                        "--server-async-bootstrap=false",
                        "--bootstrap-admin-username=" + ADMINISTRATOR,
                        "--bootstrap-admin-password=" + ADMINISTRATOR);
    }

    /**
     * Starts a server, without waiting for it. Skips the test if the build has not unpacked
     * Keycloak.
     *
     * @param directory an existing directory for the log and the keys
     */
    public static KeycloakServer start(Path directory) throws IOException {
        Path home = distribution();
        Path built = home.resolve("built");
        if (!Files.exists(built)) {
            ServerProcess build =
                    run(
                            home,
                            directory,
                            "configuration updated and persisted",
                            "build",
                            "--db=dev-mem");
            build.awaitReady(TIMEOUT);
            build.stop();
            Files.createFile(built);
        }
        return new KeycloakServer(home, directory);
    }

    private static Path distribution() throws IOException {
        Path unpacked = Locations.root().resolve("tests/console/target/keycloak");
        Prerequisites.require(
                Files.isDirectory(unpacked), "Keycloak is missing: add -Pfull or -Dsuite=security");
        try (Stream<Path> versions = Files.list(unpacked)) {
            return versions.max(Path::compareTo).orElseThrow();
        }
    }

    private static ServerProcess run(Path home, Path directory, String ready, String... arguments) {
        List<String> command = new ArrayList<>(List.of("sh", home.resolve("bin/kc.sh").toString()));
        command.addAll(List.of(arguments));
        return ServerProcess.start(
                new ServerProcess.Launch(
                        "keycloak", command, ENVIRONMENT, directory, Pattern.compile(ready)));
    }

    public void awaitReady() {
        process.awaitReady(TIMEOUT);
    }

    private String url() {
        return "https://localhost:" + port;
    }

    public String issuer(String realm) {
        return url() + "/realms/" + realm;
    }

    /** Returns the CA's certificate as PEM. */
    public String caCertificate() {
        return Pem.of(authority.chain());
    }

    /** Calls the admin API, with a path relative to {@code /admin/realms}. Fails on an error. */
    public void administer(String method, String path, String json)
            throws IOException, InterruptedException {
        JsonNode tokens =
                tokens(
                        "master",
                        Map.of(
                                "client_id", "admin-cli",
                                "username", ADMINISTRATOR,
                                "password", ADMINISTRATOR));
        send(
                HttpRequest.newBuilder(URI.create(url() + "/admin/realms" + path))
                        .header("Authorization", "Bearer " + tokens.path("access_token").asText())
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(json)));
    }

    /** Returns the token response of a password grant with the given form fields. */
    public JsonNode tokens(String realm, Map<String, String> fields)
            throws IOException, InterruptedException {
        String form =
                fields.entrySet().stream()
                        .map(field ->
                                field.getKey()
                                        + "="
                                        + URLEncoder.encode(
                                                field.getValue(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining("&", "grant_type=password&", ""));
        return JSON.readTree(
                send(
                        HttpRequest.newBuilder(
                                        URI.create(
                                                issuer(realm) + "/protocol/openid-connect/token"))
                                .header("Content-Type", "application/x-www-form-urlencoded")
                                .POST(HttpRequest.BodyPublishers.ofString(form))));
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(response + ": " + response.body() + "\n" + process.tail());
        }
        return response.body();
    }

    /** Kills the server. Idempotent. */
    @Override
    public void close() {
        http.shutdownNow();
        process.kill();
    }
}
