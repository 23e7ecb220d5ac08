package io.waystation.management.api;

import io.waystation.launcherapi.SupportBundleWriter;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.PluginFile;
import io.waystation.management.core.input.InputBudget;
import io.waystation.management.core.input.Reservation;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.monitoring.diagnostics.Diagnostics;
import io.waystation.management.monitoring.jolokia.Jolokia;
import io.waystation.management.monitoring.metrics.VisibleSample;
import io.waystation.management.service.Management;
import io.waystation.management.service.Operator;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;

/**
 * Serves the HTTP API at {@code /api/v1}. Credentials are sent in a header, never in a cookie,
 * which prevents cross-site request forgery. Thread-safe.
 */
@Component(service = HttpApi.class, property = NodeCalls.HANDLER_PROPERTY)
public final class HttpApi {
    private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
    private static final int BODY_BYTES_MAX = 4 << 20;

    private final Management management;
    private final Router router;
    private final Forwarder forwarder;
    private final SessionTokens tokens = new SessionTokens();

    @Activate
    public HttpApi(
            @Reference Management management,
            @Reference NodeCalls calls,
            @Reference SupportBundleWriter launcher) {
        this.management = management;
        router = new Router(management);
        forwarder = new Forwarder(management, router, calls);
        calls.serve(
                Diagnostics.SUPPORT_BUNDLE,
                new SupportBundles(management, router, launcher)::collect);
    }

    /** Returns the management service that this API exposes. */
    public Management management() {
        return management;
    }

    /**
     * Returns the user of a session token, an API token or an identity provider's token.
     *
     * @throws ManagementException NOT_SIGNED_IN if the token is unknown, expired or revoked
     */
    public Operator authenticate(String token, String address) {
        return token.isEmpty() || SessionTokens.isSessionToken(token)
                ? tokens.operator(token)
                : management.authenticate(token, address);
    }

    /**
     * Serves one request; a failure is sent as an error response.
     *
     * @param token the bearer token; empty if there is none
     */
    public void serve(ApiRequest request, String token, InputStream body, ApiResponse response)
            throws IOException {
        serve(request, token, body, response, () -> {});
    }

    /** Serves one request, and runs {@code onAuthenticated} before it reads a known user's body. */
    public void serve(
            ApiRequest request,
            String token,
            InputStream body,
            ApiResponse response,
            Runnable onAuthenticated)
            throws IOException {
        try {
            Routes routes = router.routes();
            Route route = routes.find(request).orElseThrow(() -> router.noRoute(request));
            if (Routes.isPublic(route)) {
                servePublic(route, token, request, body, response);
            } else {
                Operator operator = authenticate(token, request.address());
                // This also rejects a session that has ended.
                operator.admit(routes.action(route), request.method() + " " + request.path());
                boolean isAllowed = operator.may(routes.action(route));
                onAuthenticated.run();
                int bytesMax =
                        isAllowed && route.isUpload() ? PluginFile.BYTES_MAX : BODY_BYTES_MAX;
                serveUser(route, operator, request, body, bytesMax, response);
            }
        } catch (ManagementException e) {
            response.error(e);
        } catch (RuntimeException e) {
            LOG.error("API request {} {} failed", request.method(), request.path(), e);
            response.json(
                    500,
                    ApiResponse.ApiError.of(
                            Reason.FAILED.because(
                                    "INTERNAL_ERROR", "Internal error; see the node's log")));
        }
    }

    /**
     * Serves one request of the Jolokia protocol. Its own errors are in a body with the status 200,
     * where its clients look for them.
     */
    public void serveJolokia(
            ApiRequest request,
            String token,
            InputStream body,
            ApiResponse response,
            Runnable onAuthenticated)
            throws IOException {
        try {
            Operator operator = authenticate(token, request.address());
            VisibleSample visible = operator.feature(JmsManagement.class).sample();
            onAuthenticated.run();
            try (Reservation memory = InputBudget.ofProcess().admit()) {
                Jolokia jolokia = new Jolokia(visible, memory::add);
                byte[] requests = memory.readJson(body, Jolokia.BODY_BYTES_MAX);
                OutputStream out = response.begin(200, Map.of("Content-Type", Json.MEDIA_TYPE));
                if (request.method().equals("POST")) {
                    jolokia.post(requests, out);
                } else {
                    jolokia.get(request.path(), out);
                }
            }
        } catch (ManagementException e) {
            response.error(e);
        }
    }

    private void servePublic(
            Route route, String token, ApiRequest request, InputStream in, ApiResponse response)
            throws IOException {
        try (Reservation memory = InputBudget.ofProcess().admitAnonymous()) {
            route.run(
                    new PublicApi(management, router.routes(), tokens, token, request.address()),
                    request,
                    memory.readJson(in, InputBudget.SMALL_BODY_BYTES_MAX),
                    response);
        }
    }

    private void serveUser(
            Route route,
            Operator operator,
            ApiRequest request,
            InputStream in,
            int bytesMax,
            ApiResponse response)
            throws IOException {
        try (Reservation memory = InputBudget.ofProcess().admit()) {
            byte[] body =
                    route.isUpload() ? memory.read(in, bytesMax) : memory.readJson(in, bytesMax);
            String node = request.query().getOrDefault(Forwarder.PARAMETER, management.nodeId());
            if (node.equals(management.nodeId())) {
                route.run(Routes.target(route, operator), request, body, response);
            } else {
                forwarder.forward(node, operator, request, body, memory, response);
            }
        }
    }
}
