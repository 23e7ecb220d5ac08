package io.waystation.webapp;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jsoup.nodes.Document;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;

/**
 * Serves the manual from this bundle. It needs no sign-in, so it also helps with a lost password.
 * Thread-safe.
 */
final class ManualServlet extends HttpServlet {
    static final String PATHS = "/manual/*";

    private static final long serialVersionUID = 1;

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        String path = Objects.toString(request.getPathInfo(), "");
        if (path.equals(ManualSearch.PATH)) {
            search(Objects.toString(request.getParameter("q"), ""), response);
        } else if (!Manual.contains(path)) {
            redirect(path, response);
        } else if (path.endsWith(".md")) {
            send(Manual.page(path), response);
        } else {
            response.setContentType(path.endsWith(".svg") ? "image/svg+xml" : "image/png");
            response.getOutputStream().write(Manual.read(path));
        }
    }

    private static void search(String query, HttpServletResponse response) throws IOException {
        if (query.length() > ManualSearch.QUERY_LENGTH_MAX) {
            response.sendError(
                    HttpServletResponse.SC_BAD_REQUEST,
                    "A search may have at most " + ManualSearch.QUERY_LENGTH_MAX + " characters");
        } else {
            send(ManualSearch.results(query), response);
        }
    }

    private static void redirect(String path, HttpServletResponse response) throws IOException {
        Optional<String> url = Manual.relocate(path);
        if (url.isEmpty()) {
            response.sendError(HttpServletResponse.SC_NOT_FOUND, "The manual has no such page");
        } else {
            // sendRedirect would make the URL absolute, and so drop a proxy's prefix.
            response.setStatus(HttpServletResponse.SC_FOUND);
            response.setHeader("Location", url.get());
        }
    }

    private static void send(Document page, HttpServletResponse response) throws IOException {
        response.setContentType("text/html; charset=utf-8");
        response.getWriter().write(page.outerHtml());
    }
}
