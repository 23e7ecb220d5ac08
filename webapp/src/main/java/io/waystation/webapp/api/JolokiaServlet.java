package io.waystation.webapp.api;

import io.waystation.management.api.ApiRequest;
import io.waystation.management.api.ApiResponse;
import io.waystation.management.api.HttpApi;
import io.waystation.webapp.input.AnonymousConnections;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Serves read-only Jolokia at the addresses of ActiveMQ Classic and Artemis. Only here may a token
 * be the password of HTTP Basic, which a browser would repeat for a foreign page. That page can
 * change nothing, and gets no CORS header with which to read the response. Thread-safe.
 */
public final class JolokiaServlet extends HttpServlet {
    private static final long serialVersionUID = 1;

    /** The URL patterns to which this servlet must be mapped. */
    public static final List<String> PATHS = List.of("/api/jolokia/*", "/console/jolokia/*");

    private final transient HttpApi api;
    private final transient AnonymousConnections connections;

    public JolokiaServlet(HttpApi api, AnonymousConnections connections) {
        this.api = api;
        this.connections = connections;
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        ApiResponse target = ApiServlet.targetOf(response);
        api.serveJolokia(
                new ApiRequest(
                        request.getMethod(), pathOf(request), Map.of(), request.getRemoteAddr()),
                tokenOf(request),
                request.getInputStream(),
                (status, headers) -> {
                    if (status == HttpServletResponse.SC_UNAUTHORIZED) {
                        response.setHeader("WWW-Authenticate", "Basic realm=\"Waystation\"");
                    }
                    return target.begin(status, headers);
                },
                () -> connections.exempt(request));
    }

    @Override
    protected void doPost(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        doGet(request, response);
    }

    /** The container's path would end a queue's name at a semicolon, and so name another queue. */
    private static String pathOf(HttpServletRequest request) {
        String uri = request.getRequestURI().substring(request.getContextPath().length());
        String[] parts = uri.split("/", 4);
        return parts.length < 4
                ? ""
                : URLDecoder.decode(parts[3].replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static String tokenOf(HttpServletRequest request) {
        String basic = ApiServlet.credentials(request, "Basic ");
        if (basic.isEmpty()) {
            return ApiServlet.token(request);
        }
        try {
            String pair = new String(Base64.getDecoder().decode(basic), StandardCharsets.UTF_8);
            return pair.substring(pair.indexOf(':') + 1).strip();
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }
}
