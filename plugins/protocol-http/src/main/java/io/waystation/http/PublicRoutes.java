package io.waystation.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.waystation.spi.protocol.ClientConnection;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;

/** The routes that need no keys, because they reveal nothing of any application. Stateless. */
final class PublicRoutes {
    private static final byte[] DESCRIPTION = description();

    private PublicRoutes() {}

    /** Returns null for any other route. */
    static @Nullable Response respond(HttpRequest head, ClientConnection connection) {
        if (!head.method().equals(HttpMethod.GET)) {
            return null;
        }
        return switch (new QueryStringDecoder(head.uri()).rawPath()) {
            case "/health" ->
                    connection.reachesMaster()
                            ? Response.ok(Map.of("status", "UP"))
                            : Response.error(
                                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                                    "UNAVAILABLE",
                                    "this node knows of no broker group that has a master");
            case "/openapi.json" -> new Response(HttpResponseStatus.OK, DESCRIPTION, () -> {});
            default -> null;
        };
    }

    private static byte[] description() {
        try (InputStream in =
                Objects.requireNonNull(PublicRoutes.class.getResourceAsStream("openapi.json"))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
