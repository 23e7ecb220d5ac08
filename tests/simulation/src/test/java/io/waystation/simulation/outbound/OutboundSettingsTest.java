package io.waystation.simulation.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.site.SiteNodes;
import io.waystation.system.server.TinyProxy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tests the proxy and the company's CAs with a webhook behind Tinyproxy. */
@Tag("full")
@Tag("security")
@Execution(ExecutionMode.CONCURRENT)
final class OutboundSettingsTest {
    @AutoClose private final TinyProxy proxy;
    @AutoClose private final SiteNodes nodes;
    private final HttpsServer hook;
    private final List<Headers> received = new CopyOnWriteArrayList<>();
    private final String companyCa;
    private final NodeApi api;

    OutboundSettingsTest(@TempDir Path directory) throws Exception {
        proxy = new TinyProxy(directory.resolve("proxy"));
        CertificateIssuer issuer = new CertificateIssuer(directory);
        TlsIdentity authority = issuer.authority("Company CA", 2);
        TlsIdentity server = issuer.issue(authority, "hook", List.of("127.0.0.1"), 1);
        companyCa = Pem.of(authority.chain());
        hook = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hook.setHttpsConfigurator(
                new HttpsConfigurator(TlsContexts.create(() -> Optional.of(server), List::of)));
        hook.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        received.add(exchange.getRequestHeaders());
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        hook.start();
        nodes = new SiteNodes(directory);
        nodes.startStandalone("a1");
        api = nodes.administrator("a1");
        api.post("/settings", Map.of("WEB_HOOK", url()));
    }

    @AfterEach
    void stop() {
        hook.stop(0);
    }

    @Test
    void aWebhookUnderACompanyCaIsReachedThroughAProxyWithAPassword() {
        SiteNodes.assertRefused("Outbound connections", this::sendNotification);
        assertEquals(List.of("tls", ""), List.of(failedStep(""), failedStep(companyCa)));
        received.clear();
        save(Map.of("user", ""));
        SiteNodes.assertRefused("user name and password", this::sendNotification);
        save(Map.of("password", "wrong"));
        SiteNodes.assertRefused("user name and password", this::sendNotification);
        assertEquals(List.of(), received);

        save(Map.of("password", TinyProxy.PASSWORD));
        save(Map.of("bypass", "other.test"));
        sendNotification();
        SiteNodes.assertRefused("password", () -> save(Map.of("proxy", "http://127.0.0.1:1")));
        assertFalse((api.get("/outbound") + " " + api.get("/audit")).contains(TinyProxy.PASSWORD));

        proxy.kill();
        SiteNodes.assertRefused("Cannot connect to the proxy", this::sendNotification);
        save(Map.of("bypass", "127.0.0.0/8"));
        sendNotification();
        assertTrue(received.size() >= 2);
        received.forEach(headers -> assertFalse(headers.containsKey("Proxy-Authorization")));
    }

    private String url() {
        return "https://127.0.0.1:" + hook.getAddress().getPort();
    }

    private String failedStep(String authorities) {
        return api.post(
                        "/outbound/test",
                        Map.of("url", url(), "settings", Map.of("authorities", authorities)))
                .path("failedStep")
                .asText();
    }

    private JsonNode save(Map<String, String> fields) {
        Map<String, Object> request =
                new HashMap<>(
                        Map.of(
                                "proxy",
                                proxy.url(),
                                "user",
                                TinyProxy.USER,
                                "authorities",
                                companyCa));
        request.putAll(fields);
        return api.put("/outbound", request);
    }

    private JsonNode sendNotification() {
        return api.post("/alarms/test", Map.of());
    }
}
