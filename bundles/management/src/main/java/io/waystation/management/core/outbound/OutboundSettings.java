package io.waystation.management.core.outbound;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Body;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.TestReport;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads, tests and changes the proxy and the company's CAs on behalf of one operator. Thread-safe.
 */
public final class OutboundSettings {
    public static final Action SEE_OUTBOUND = Action.of("SEE_OUTBOUND", Role.ADMINISTRATOR);
    public static final Action CHANGE_OUTBOUND = Action.of("CHANGE_OUTBOUND", Role.ADMINISTRATOR);
    public static final Action TEST_OUTBOUND = Action.of("TEST_OUTBOUND", Role.ADMINISTRATOR);

    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(10);

    private final ActionContext context;
    private final KeyValueCache shared;

    /** The components of an {@link OutboundRequest} that are not secret. */
    public record OutboundStatus(String proxy, String user, String bypass, String authorities) {}

    public OutboundSettings(ActionContext context, KeyValueCache shared) {
        this.context = context;
        this.shared = shared;
    }

    @Endpoint(
            route = "GET /outbound",
            action = "SEE_OUTBOUND",
            summary = "Returns the proxy and the CA certificates for outside services")
    public OutboundStatus status() {
        Outbound stored = context.read(SEE_OUTBOUND, this::stored);
        HttpProxy proxy = stored.proxy();
        return new OutboundStatus(
                proxy.url(), proxy.user(), String.join(", ", proxy.bypass()), stored.authorities());
    }

    /**
     * Stores the settings. Every node uses them from its next connection or backup.
     *
     * @throws ManagementException INVALID if the request is invalid
     */
    @Endpoint(
            route = "PUT /outbound",
            action = "CHANGE_OUTBOUND",
            summary = "Sets the proxy and the CA certificates for outside services")
    public void change(@Body OutboundRequest request) {
        context.change(
                CHANGE_OUTBOUND,
                describe("outbound connections", request),
                () -> {
                    shared.change(now -> StoredOutbound.changes(request.resolve(Outbound.in(now))));
                });
    }

    /**
     * Connects to an HTTPS server from this node, and stores nothing. Any response passes.
     *
     * @throws ManagementException INVALID if the URL or the settings are invalid
     */
    @Endpoint(
            route = "POST /outbound/test",
            action = "TEST_OUTBOUND",
            summary = "Connects to an HTTPS server with the given proxy and CA certificates")
    public TestReport test(String url, OutboundRequest settings) {
        Optional<URI> server = server(url);
        return context.apply(
                TEST_OUTBOUND,
                describe(server.map(URI::toString).orElse(""), settings),
                () ->
                        connect(
                                settings.resolve(stored()),
                                server.orElseThrow(OutboundSettings::invalidUrl)));
    }

    private static ManagementException invalidUrl() {
        return Reason.INVALID
                .because(
                        "OUTBOUND_TEST_URL",
                        "Enter a server to test, such as https://s3.example.com")
                .at("url");
    }

    /** Keeps only the server of a URL, because the rest may be secret or trigger a webhook. */
    private static Optional<URI> server(String url) {
        try {
            URI uri = new URI(url.strip());
            return "https".equals(uri.getScheme())
                            && uri.getHost() != null
                            && uri.getPort() <= 0xffff
                    ? Optional.of(
                            new URI("https", null, uri.getHost(), uri.getPort(), "/", null, null))
                    : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private static TestReport connect(Outbound outbound, URI server) {
        TestReport.Builder report = new TestReport.Builder();
        String step = outbound.proxy().carries(server) ? "proxy" : "direct";
        try (OutboundHttp http = outbound.http("")) {
            HttpResponse<Void> response =
                    http.send(
                            HttpRequest.newBuilder(server).HEAD().build(),
                            HttpResponse.BodyHandlers.discarding(),
                            TEST_TIMEOUT);
            report.pass(step, server.getAuthority());
            report.pass("tls", response.sslSession().orElseThrow().getPeerPrincipal());
        } catch (ManagementException e) {
            report.fail(step, e.text());
        } catch (IOException e) {
            ClientTls.refusal(e)
                    .ifPresentOrElse(
                            reason -> report.fail("tls", reason),
                            () -> report.fail(step, Text.plain(e.toString())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Rejection.SHUTTING_DOWN.exception();
        }
        return report.build();
    }

    private Outbound stored() {
        return Outbound.in(shared.current());
    }

    private Change describe(String target, OutboundRequest request) {
        try {
            return new Change(target, stored().toString(), request.resolve(stored()).toString());
        } catch (ManagementException e) {
            // The action fails with the same error, which is audited. Invalid input may be secret.
            return new Change(target, "", "");
        }
    }
}
