package io.waystation.simulation.outbound;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The bucket {@code backup}, with the faults and rules of services that cannot run locally. It does
 * not check signatures. Used as a proxy, it responds under any host name, which is then never
 * resolved.
 */
final class MockBucket implements AutoCloseable {
    final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();

    /** The host under which the bucket is not in the path. */
    volatile String virtualHost = "";

    /** Returns the status and code of the error for a request, or an empty string to serve it. */
    volatile Function<HttpExchange, String> refusal = _ -> "";

    /** Whether the next download of a blob stops after one byte, with its connection open. */
    volatile boolean stallsOnce;

    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    MockBucket() throws IOException {
        server.createContext("/", this::serve);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    static String header(HttpExchange request, String name) {
        return Objects.requireNonNullElse(request.getRequestHeaders().getFirst(name), "");
    }

    static boolean isPut(HttpExchange request) {
        return request.getRequestMethod().equals("PUT");
    }

    private void serve(HttpExchange exchange) throws IOException {
        if (stallsOnce
                && exchange.getRequestMethod().equals("GET")
                && exchange.getRequestURI().getPath().contains("/data/")) {
            stallsOnce = false;
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write(0);
            exchange.getResponseBody().flush();
            return;
        }
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            String error = refusal.apply(exchange);
            String path =
                    (header(exchange, "Host").equals(virtualHost) ? "/backup" : "")
                            + exchange.getRequestURI().getPath();
            if (!error.isEmpty()) {
                fail(exchange, error);
            } else if (path.equals("/")) {
                respond(
                        exchange,
                        200,
                        "<ListAllMyBucketsResult><Buckets/></ListAllMyBucketsResult>");
            } else if (path.matches("/backup/?")) {
                respond(exchange, 200, listing(exchange.getRequestURI().getQuery()));
            } else if (path.startsWith("/backup/")) {
                serveObject(exchange, path.substring("/backup/".length()), body);
            } else {
                fail(exchange, "404 NoSuchBucket");
            }
        }
    }

    private void serveObject(HttpExchange exchange, String key, byte[] body) throws IOException {
        byte[] stored = objects.get(key);
        if (isPut(exchange)) {
            objects.put(key, body);
            exchange.sendResponseHeaders(200, -1);
        } else if (exchange.getRequestMethod().equals("DELETE")) {
            objects.remove(key);
            exchange.sendResponseHeaders(204, -1);
        } else if (stored == null) {
            fail(exchange, "404 NoSuchKey");
        } else {
            exchange.sendResponseHeaders(200, stored.length);
            exchange.getResponseBody().write(stored);
        }
    }

    private String listing(String query) {
        String prefix = query.replaceFirst(".*prefix=?([^&]*).*", "$1");
        return objects.keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key ->
                        query.contains("delimiter")
                                ? "<CommonPrefixes><Prefix>%s</Prefix></CommonPrefixes>"
                                        .formatted(key.substring(0, key.indexOf('/') + 1))
                                : "<Contents><Key>%s</Key></Contents>".formatted(key))
                .distinct()
                .collect(
                        Collectors.joining(
                                "",
                                "<ListBucketResult><Name>backup</Name>",
                                "</ListBucketResult>"));
    }

    private static void fail(HttpExchange exchange, String error) throws IOException {
        respond(
                exchange,
                Integer.parseInt(error.substring(0, 3)),
                "<Error><Code>" + error.substring(4) + "</Code></Error>");
    }

    private static void respond(HttpExchange exchange, int status, String xml) throws IOException {
        exchange.sendResponseHeaders(status, xml.length());
        exchange.getResponseBody().write(xml.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
