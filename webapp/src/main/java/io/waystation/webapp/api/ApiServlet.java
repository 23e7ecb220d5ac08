package io.waystation.webapp.api;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.api.ApiRequest;
import io.waystation.management.api.ApiResponse;
import io.waystation.management.api.HttpApi;
import io.waystation.management.service.Operator;
import io.waystation.webapp.input.AnonymousConnections;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.eclipse.jetty.util.UrlEncoded;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The servlet that passes HTTP requests to {@link HttpApi}. Thread-safe. */
public final class ApiServlet extends HttpServlet {
    private static final long serialVersionUID = 1;

    private final transient HttpApi api;
    private final transient AnonymousConnections connections;

    public ApiServlet(HttpApi api, AnonymousConnections connections) {
        this.connections = connections;
        this.api = api;
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        ApiResponse target = targetOf(response);
        // Parse the query string directly. getParameter would also consume a JSON body that is sent
        // with a form content type, as curl does by default.
        Map<String, String> query = new HashMap<>();
        try {
            UrlEncoded.decodeTo(
                    Objects.requireNonNullElse(request.getQueryString(), ""),
                    query::putIfAbsent,
                    StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            target.error(
                    Reason.INVALID.because("QUERY_MALFORMED", "The query string is malformed"));
            return;
        }
        String path = Objects.requireNonNullElse(request.getPathInfo(), "/");
        api.serve(
                new ApiRequest(request.getMethod(), path, query, request.getRemoteAddr()),
                token(request),
                request.getInputStream(),
                target,
                () -> connections.exempt(request));
    }

    static ApiResponse targetOf(HttpServletResponse response) {
        response.setHeader("Cache-Control", "no-store");
        return (status, headers) -> {
            if (response.isCommitted()) {
                throw new IOException("The request failed after a part of its response was sent");
            }
            response.resetBuffer();
            response.setStatus(status);
            headers.forEach(response::setHeader);
            return response.getOutputStream();
        };
    }

    /** Authenticates a request by its session token or API token. */
    public Operator operator(HttpServletRequest request) {
        return api.authenticate(token(request), request.getRemoteAddr());
    }

    static String token(HttpServletRequest request) {
        return credentials(request, "Bearer ");
    }

    /** The name of a scheme is case-insensitive (RFC 9110, section 11.1). */
    static String credentials(HttpServletRequest request, String scheme) {
        String header = request.getHeader("Authorization");
        return header == null || !header.regionMatches(true, 0, scheme, 0, scheme.length())
                ? ""
                : header.substring(scheme.length()).strip();
    }
}
