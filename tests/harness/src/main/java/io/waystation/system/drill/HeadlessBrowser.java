package io.waystation.system.drill;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.Prerequisites;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Chromium with a web server for a few files. It needs only three commands of WebDriver, so that
 * tests of clients do not depend on Selenium. It accepts any server certificate. Thread-safe.
 */
public final class HeadlessBrowser implements AutoCloseable {
    private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
    private static final Path DRIVER = Path.of("/usr/bin/chromedriver");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, ?> OPTIONS =
            Map.of(
                    "binary",
                    CHROMIUM.toString(),
                    "args",
                    List.of(
                            "--headless=new",
                            "--no-sandbox",
                            "--disable-gpu",
                            "--disable-dev-shm-usage",
                            "--disable-background-networking",
                            "--disable-component-update"));

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int driverPort = FreePorts.allocate(1);
    private final HttpServer site;
    private final Process driver;
    private String session = "";

    /**
     * Opens {@code /index.html}, or skips the test if the browser is missing.
     *
     * @param files the content of each path; any other path is an empty page
     */
    public HeadlessBrowser(Map<String, byte[]> files) throws IOException {
        Prerequisites.require(
                Files.isExecutable(CHROMIUM) && Files.isExecutable(DRIVER),
                "no browser (apt-get install chromium chromium-driver)");
        driver =
                new ProcessBuilder(DRIVER.toString(), "--port=" + driverPort)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/", exchange -> serve(exchange, files));
        site.start();
        try {
            Awaitility.await()
                    .atMost(TestCluster.LIMIT)
                    .ignoreException(UncheckedIOException.class)
                    .until(() -> call("GET", "/status", Map.of()).path("ready").asBoolean());
            Map<String, ?> wanted =
                    Map.of("acceptInsecureCerts", true, "goog:chromeOptions", OPTIONS);
            JsonNode created =
                    call("POST", "/session", Map.of("capabilities", Map.of("alwaysMatch", wanted)));
            session = "/session/" + created.required("sessionId").asText();
            open("/index.html");
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private static void serve(HttpExchange exchange, Map<String, byte[]> files) throws IOException {
        String path = exchange.getRequestURI().getPath();
        byte[] content = files.getOrDefault(path, "<p>".getBytes(StandardCharsets.UTF_8));
        try (exchange) {
            exchange.getResponseHeaders()
                    .set("Content-Type", path.endsWith(".js") ? "text/javascript" : "text/html");
            exchange.sendResponseHeaders(200, content.length);
            exchange.getResponseBody().write(content);
        }
    }

    /** Navigates to a path of the web server. */
    public void open(String path) {
        String url = "http://localhost:" + site.getAddress().getPort() + path;
        call("POST", session + "/url", Map.of("url", url));
    }

    /** Runs the body of a function in the page, and returns its result. A promise is awaited. */
    public JsonNode run(String script, Object... arguments) {
        return call("POST", session + "/execute/sync", Map.of("script", script, "args", arguments));
    }

    private JsonNode call(String method, String path, Map<String, ?> body) {
        try {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + driverPort + path))
                            .timeout(TestCluster.LIMIT)
                            .method(
                                    method,
                                    HttpRequest.BodyPublishers.ofByteArray(
                                            JSON.writeValueAsBytes(body)))
                            .build();
            HttpResponse<String> response =
                    http.send(request, HttpResponse.BodyHandlers.ofString());
            JsonNode value = JSON.readTree(response.body()).path("value");
            if (response.statusCode() != 200) {
                throw new IllegalStateException("The browser failed: " + value.path("message"));
            }
            return value;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        try {
            if (!session.isEmpty()) {
                call("DELETE", session, Map.of());
            }
        } finally {
            driver.descendants().forEach(ProcessHandle::destroyForcibly);
            driver.destroyForcibly();
            site.stop(0);
            http.close();
        }
    }
}
