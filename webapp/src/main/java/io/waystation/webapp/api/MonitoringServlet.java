package io.waystation.webapp.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.api.Json;
import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.management.service.Operator;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Serves the metrics and the health checks. Thread-safe. */
public final class MonitoringServlet extends HttpServlet {
    private static final long serialVersionUID = 1;

    /** The URL patterns to which this servlet must be mapped. */
    public static final List<String> PATHS = List.of("/metrics", "/health/*");

    private final transient Monitoring monitoring;
    private final transient Function<HttpServletRequest, Operator> authentication;
    private final transient MetricsAccess access;

    /**
     * Creates the servlet.
     *
     * @param authentication throws {@link ManagementException} unless the request has a valid token
     */
    public MonitoringServlet(
            Monitoring monitoring,
            Function<HttpServletRequest, Operator> authentication,
            MetricsAccess access) {
        this.monitoring = monitoring;
        this.authentication = authentication;
        this.access = access;
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        response.setHeader("Cache-Control", "no-store");
        switch (request.getRequestURI().substring(request.getContextPath().length())) {
            case "/metrics" -> metrics(request, response);
            case "/health/live" -> health(response, null);
            case "/health/ready" -> health(response, monitoring.notReadyReason().orElse(null));
            default -> response.setStatus(HttpServletResponse.SC_NOT_FOUND);
        }
    }

    private static void health(HttpServletResponse response, @Nullable String problem)
            throws IOException {
        response.setStatus(
                problem == null
                        ? HttpServletResponse.SC_OK
                        : HttpServletResponse.SC_SERVICE_UNAVAILABLE);
        response.setContentType("application/json");
        response.getOutputStream()
                .write(
                        Json.bytes(
                                problem == null
                                        ? Map.of("status", "UP")
                                        : Map.of("status", "DOWN", "reason", problem)));
    }

    private void metrics(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        response.setContentType("text/plain; version=0.0.4; charset=utf-8");
        try {
            response.getWriter()
                    .write(
                            access.admits(request)
                                    ? monitoring.scrape()
                                    : authentication.apply(request).metrics());
        } catch (ManagementException e) {
            if (e.reason() == Reason.NOT_ALLOWED) {
                response.setStatus(HttpServletResponse.SC_FORBIDDEN);
                response.getWriter().println(e.getMessage());
                return;
            }
            response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
            response.setHeader("WWW-Authenticate", "Bearer");
            response.getWriter()
                    .println("Send a valid API token as 'Authorization: Bearer TOKEN'.");
        }
    }
}
