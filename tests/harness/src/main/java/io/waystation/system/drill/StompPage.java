package io.waystation.system.drill;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A web page with stompjs in a real browser. It behaves as a careful application does: it tries its
 * addresses in turn, subscribes again, and repeats each send that has no receipt. Its origin is not
 * the broker's. Thread-safe.
 */
public final class StompPage implements AutoCloseable {
    private final HeadlessBrowser browser;

    /** Opens the page, or skips the test if the browser or stompjs is missing. */
    public StompPage() throws IOException {
        try (InputStream page = StompPage.class.getResourceAsStream("stomp-page.html")) {
            browser =
                    new HeadlessBrowser(
                            Map.of(
                                    "/index.html",
                                    Objects.requireNonNull(page).readAllBytes(),
                                    "/stomp.umd.js",
                                    library()));
        }
    }

    /** Returns the script of stompjs, or skips the test if it is not installed. */
    public static byte[] library() throws IOException {
        Path modules = Locations.root().resolve("tests/grpc-nodejs/node_modules");
        Path script =
                Path.of(System.getenv().getOrDefault("NODE_PATH", modules.toString()))
                        .resolve("@stomp/stompjs/bundles/stomp.umd.js");
        Prerequisites.require(
                Files.exists(script), "no stompjs: run 'npm ci' in tests/grpc-nodejs");
        return Files.readAllBytes(script);
    }

    /**
     * Starts to connect, and does not wait.
     *
     * @param urls such as {@code ws://localhost:61613}
     */
    public void connect(List<String> urls, String user, String key) {
        connect(urls, Map.of("login", user, "passcode", key), Map.of());
    }

    /** Starts to connect with the given headers, and with options of the stompjs client. */
    public void connect(List<String> urls, Map<String, String> headers, Map<String, ?> options) {
        run("connect(...arguments)", urls, headers, options);
    }

    /** Collects a destination's {@link #bodies}, and acknowledges each message. */
    public void subscribe(String destination) {
        run("subscribe(...arguments)", destination);
    }

    /** Starts to send a persistent text, which is {@link #unconfirmed} until it has a receipt. */
    public void send(String destination, String body, Map<String, String> headers) {
        run("send(...arguments)", destination, body, headers);
    }

    /** Returns how many sends have no receipt yet. */
    public int unconfirmed() {
        return run("return unconfirmed.size").asInt();
    }

    /** Returns how often the page has logged in. */
    public int connections() {
        return run("return connections").asInt();
    }

    /** Returns the bodies of all deliveries, in their order. */
    public List<String> bodies() {
        return texts("bodies");
    }

    /** Returns the bodies of the deliveries that were marked as redelivered. */
    public List<String> redelivered() {
        return texts("redelivered");
    }

    /** Returns the bodies of the ERROR frames. */
    public List<String> errors() {
        return texts("errors");
    }

    /** Returns the status of each WebSocket that has closed; 1006 if it got no close frame. */
    public List<String> closeCodes() {
        return texts("closeCodes");
    }

    private List<String> texts(String variable) {
        return run("return " + variable).valueStream().map(JsonNode::asText).toList();
    }

    /** Runs the body of a function, in which {@code client} is the stompjs client. */
    public JsonNode run(String script, Object... arguments) {
        return browser.run(script, arguments);
    }

    /** Navigates away without disconnecting. */
    public void leave() {
        browser.open("/elsewhere.html");
    }

    @Override
    public void close() {
        browser.close();
    }
}
