package io.waystation.simulation.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.core.auth.RoleMapping;
import io.waystation.management.core.outbound.OutboundRequest;
import io.waystation.management.security.oidc.OidcException;
import io.waystation.management.security.oidc.OidcSettings;
import io.waystation.system.server.TinyProxy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reaches a mock OpenID Connect provider under a company CA through Tinyproxy. */
@Tag("full")
@Tag("security")
final class ProviderProxyTest {
    private static final URI CALLBACK = URI.create("https://console.example/oidc/callback");

    /** Serves as the discovery document and as the key set. */
    private static final String DOCUMENT =
            """
            {"issuer": "URL", "authorization_endpoint": "URL/authorize", "token_endpoint": "URL/token",
             "jwks_uri": "URL/keys", "subject_types_supported": ["public"], "keys": []}
            """;

    @Test
    void followsEachChangeOfTheProxyAndTheCompanyCas(@TempDir Path directory) throws Exception {
        TlsIdentity key =
                new CertificateIssuer(directory).selfSigned("provider", List.of("127.0.0.1"), 1);
        String ca = Pem.of(key.chain());
        HttpsServer server = serve(key);
        try (TinyProxy proxy = new TinyProxy(directory.resolve("proxy"));
                SignInFixture node = new SignInFixture(directory)) {
            RoleMapping roles = new RoleMapping(List.of("admins"), List.of(), List.of(), Map.of());
            node.oidc.save(
                    new OidcSettings(
                            true,
                            "",
                            url(server),
                            "console",
                            "",
                            "openid",
                            "sub",
                            "groups",
                            roles,
                            "",
                            90,
                            ""));
            assertUnavailable("no trusted CA", node);
            node.outbound.change(new OutboundRequest(proxy.url(), TinyProxy.USER, "wrong", "", ca));
            assertUnavailable("user name and password", node);
            node.outbound.change(
                    new OutboundRequest(proxy.url(), TinyProxy.USER, TinyProxy.PASSWORD, "", ca));
            assertEquals("/authorize", node.provider.begin(CALLBACK).location().getPath());
        } finally {
            server.stop(0);
        }
    }

    private static void assertUnavailable(String reason, SignInFixture node) {
        OidcException error =
                assertThrows(OidcException.class, () -> node.provider.begin(CALLBACK));
        assertEquals(OidcException.Kind.UNAVAILABLE, error.kind());
        assertTrue(error.getMessage().contains(reason), error::getMessage);
        String report = node.oidc.test(null, CALLBACK.toString(), "").toString();
        assertTrue(report.contains(reason), report);
    }

    private static HttpsServer serve(TlsIdentity key) throws IOException {
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(TlsContexts.create(() -> Optional.of(key), List::of)));
        byte[] body = DOCUMENT.replace("URL", url(server)).getBytes(StandardCharsets.UTF_8);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
        server.start();
        return server;
    }

    private static String url(HttpsServer server) {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }
}
