package io.waystation.webapp.input;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.input.InputBudget;
import io.waystation.management.core.input.Reservation;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Predicate;

/**
 * Admits the console's requests to the {@link InputBudget}, and reads their bodies for Vaadin. It
 * also limits the pages that anonymous users keep open on the server. Thread-safe.
 */
public final class ConsoleInputFilter implements Filter {
    private static final int BODY_BYTES_MAX = 10 << 20;
    private static final int ANONYMOUS_PAGES_MAX = 256;
    private static final String UPLOAD_PATH = "/VAADIN/dynamic/resource/";

    private final Predicate<HttpSession> isSignedIn;
    private final AnonymousConnections connections;
    private final Queue<HttpSession> anonymousPages = new ArrayBlockingQueue<>(ANONYMOUS_PAGES_MAX);

    public ConsoleInputFilter(Predicate<HttpSession> isSignedIn, AnonymousConnections connections) {
        this.isSignedIn = isSignedIn;
        this.connections = connections;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest http = (HttpServletRequest) request;
        HttpSession session = http.getSession(false);
        try {
            if (session != null && isSignedIn.test(session)) {
                serveUser(http, response, chain);
            } else {
                serveAnonymous(http, response, chain);
            }
        } catch (ManagementException e) {
            int status =
                    e.reason() == Reason.INVALID
                            ? HttpServletResponse.SC_BAD_REQUEST
                            : HttpServletResponse.SC_SERVICE_UNAVAILABLE;
            ((HttpServletResponse) response).sendError(status, e.getMessage());
        }
    }

    private void serveUser(HttpServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        connections.exempt(request);
        try (Reservation memory = InputBudget.ofProcess().admit()) {
            InputStream in = request.getInputStream();
            byte[] body = {};
            if (Objects.toString(request.getPathInfo(), "").startsWith(UPLOAD_PATH)) {
                FileReceiver.offer(request, bytesMax -> memory.read(in, bytesMax));
            } else {
                body = memory.readJson(in, BODY_BYTES_MAX);
            }
            chain.doFilter(new BufferedRequest(request, body), response);
        }
    }

    private void serveAnonymous(
            HttpServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        try (Reservation memory = InputBudget.ofProcess().admitAnonymous()) {
            byte[] body =
                    memory.readJson(request.getInputStream(), InputBudget.SMALL_BODY_BYTES_MAX);
            boolean opensPage =
                    request.getSession(false) == null || "init".equals(request.getParameter("v-r"));
            try {
                chain.doFilter(new BufferedRequest(request, body), response);
            } finally {
                if (opensPage) {
                    Optional.ofNullable(request.getSession(false)).ifPresent(this::countPage);
                }
            }
        }
    }

    private void countPage(HttpSession session) {
        while (!anonymousPages.offer(session)) {
            HttpSession oldest = anonymousPages.poll();
            try {
                if (oldest != null && !isSignedIn.test(oldest)) {
                    oldest.invalidate();
                }
            } catch (IllegalStateException ignored) {
                // The session has ended already.
            }
        }
    }
}
