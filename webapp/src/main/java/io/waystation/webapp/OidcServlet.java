package io.waystation.webapp;

import io.waystation.management.security.oidc.OidcException;
import io.waystation.management.security.oidc.OidcSession;
import io.waystation.management.security.oidc.OpenIdConnect;
import io.waystation.management.service.Management;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.Links;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Sends a browser to the OpenID Connect provider, and signs it in on its return. Thread-safe. */
final class OidcServlet extends HttpServlet {
    static final String PATHS = "/oidc/*";

    private static final long serialVersionUID = 1;
    private static final String COOKIE_PREFIX = "waystation-oidc-";

    /** The part of the state that names its cookie, so that sign-ins in two tabs both succeed. */
    private static final int COOKIE_STATE_CHARS = 8;

    /**
     * A page that opens the console. After a redirect, the browser would still regard the
     * navigation as the provider's, and withhold the session cookie, which is SameSite=Strict.
     */
    private static final String CONTINUE_PAGE =
            """
            <!doctype html>
            <meta charset="utf-8">
            <meta http-equiv="refresh" content="0; url=../%1$s">
            <title>Waystation</title>
            <a href="../%1$s">Waystation</a>
            """;

    /** Separates the ticket in a cookie from the page to continue at. Neither can contain it. */
    private static final String PAGE_SEPARATOR = "!";

    private final transient Management management;

    OidcServlet(Management management) {
        this.management = management;
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        response.setHeader("Cache-Control", "no-store");
        String path = request.getServletPath() + Objects.toString(request.getPathInfo(), "");
        try {
            switch (path) {
                case "/" + Links.OIDC_START -> start(request, response);
                case OpenIdConnect.CALLBACK_PATH -> callback(request, response);
                default -> response.sendError(HttpServletResponse.SC_NOT_FOUND);
            }
        } catch (OidcException e) {
            management.recordFailedSignIn(
                    OpenIdConnect.ID, "", request.getRemoteAddr(), e.toManagementException());
            continueAt(Links.failedSignIn(e.kind()), response);
        }
    }

    private void start(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        OpenIdConnect.Redirect redirect = management.openIdConnect().begin(redirectUri(request));
        Cookie cookie =
                cookie(
                        request,
                        cookieName(redirect.state()),
                        redirect.ticket()
                                + PAGE_SEPARATOR
                                + Links.ownOrOverview(request.getParameter(Links.NEXT_PAGE)));
        cookie.setMaxAge((int) OpenIdConnect.TICKET_VALIDITY.toSeconds());
        response.addCookie(cookie);
        response.sendRedirect(redirect.location().toASCIIString());
    }

    private void callback(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        Map<String, String> parameters = new HashMap<>();
        request.getParameterMap().forEach((name, values) -> parameters.put(name, values[0]));
        String state = parameters.get("state");
        if (state == null) {
            // The provider has signed the user out.
            continueAt(Links.LOGIN, response);
            return;
        }
        Optional<Cookie> ticket =
                Stream.ofNullable(request.getCookies())
                        .flatMap(Stream::of)
                        .filter(cookie -> cookie.getName().equals(cookieName(state)))
                        .findFirst();
        ticket.ifPresent(used -> {
            Cookie removal = cookie(request, used.getName(), "");
            removal.setMaxAge(0);
            response.addCookie(removal);
        });
        String[] carried = ticket.map(Cookie::getValue).orElse("").split(PAGE_SEPARATOR, 2);
        OidcSession session =
                management.openIdConnect().finish(redirectUri(request), parameters, carried[0]);
        CurrentUser.signIn(
                request, management.signIn(session.signIn(), request.getRemoteAddr()), session);
        continueAt(
                Links.ownOrOverview(carried.length < 2 ? null : carried[1]).replace("&", "&amp;"),
                response);
    }

    private static URI redirectUri(HttpServletRequest request) {
        return URI.create(Links.consoleUrl(request) + OpenIdConnect.CALLBACK_PATH);
    }

    private static String cookieName(String state) {
        return COOKIE_PREFIX + state.substring(0, Math.min(state.length(), COOKIE_STATE_CHARS));
    }

    private static Cookie cookie(HttpServletRequest request, String name, String value) {
        Cookie cookie = new Cookie(name, value);
        cookie.setPath(request.getContextPath() + OpenIdConnect.CALLBACK_PATH);
        cookie.setHttpOnly(true);
        cookie.setSecure(request.isSecure());
        // The browser must send it when it comes back from the provider's site.
        cookie.setAttribute("SameSite", "Lax");
        return cookie;
    }

    private static void continueAt(String page, HttpServletResponse response) throws IOException {
        response.setContentType("text/html; charset=utf-8");
        response.getWriter().write(CONTINUE_PAGE.formatted(page));
    }
}
