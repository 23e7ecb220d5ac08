package io.waystation.webapp.ui;

import com.vaadin.flow.component.ComponentUtil;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.server.SessionInitEvent;
import com.vaadin.flow.server.VaadinRequest;
import com.vaadin.flow.server.VaadinResponse;
import com.vaadin.flow.server.VaadinService;
import com.vaadin.flow.server.VaadinServlet;
import com.vaadin.flow.server.VaadinServletRequest;
import com.vaadin.flow.server.VaadinServletService;
import com.vaadin.flow.server.VaadinSession;
import com.vaadin.flow.server.WrappedSession;

import io.waystation.management.ManagementException;
import io.waystation.management.core.auth.Users;
import io.waystation.management.security.oidc.OidcSession;
import io.waystation.management.service.Management;
import io.waystation.management.service.Operator;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Provides access to the signed-in user of the current Vaadin session. */
public final class CurrentUser {

    /**
     * The prefix of the cookie with the token that resumes a session after this node restarts. Its
     * name ends with the browser's port, because all ports of a host share their cookies.
     */
    private static final String RESUME_COOKIE = "waystation-return";

    private static final int RESUME_COOKIE_AGE_S = (int) TimeUnit.MINUTES.toSeconds(15);

    private static final String DESTINATION = "waystation-destination";

    /** A sign-in that waits in the HTTP session until Vaadin creates its own session. */
    private record PendingSignIn(Operator operator, OidcSession provider) {
        static final String ATTRIBUTE = PendingSignIn.class.getName();
    }

    private CurrentUser() {}

    public static Management management() {
        return management(VaadinServlet.getCurrent());
    }

    private static Management management(VaadinServlet servlet) {
        return (Management) servlet.getServletContext().getAttribute(Management.class.getName());
    }

    public static @Nullable Operator operatorOrNull() {
        return VaadinSession.getCurrent().getAttribute(Operator.class);
    }

    /**
     * Returns the signed-in user, for views that require one.
     *
     * @throws IllegalStateException if no user is signed in
     */
    public static Operator operator() {
        Operator operator = operatorOrNull();
        if (operator == null) {
            throw new IllegalStateException("no user is signed in");
        }
        return operator;
    }

    /**
     * Stores the signed-in user in the session, and changes the session id to prevent session
     * fixation.
     */
    public static void signIn(Operator operator) {
        VaadinService.reinitializeSession(VaadinRequest.getCurrent());
        store(VaadinSession.getCurrent(), operator);
    }

    /**
     * Signs in a user who returns from the OpenID Connect provider, in a new session to prevent
     * session fixation. It takes effect with the next page load.
     */
    public static void signIn(HttpServletRequest request, Operator operator, OidcSession provider) {
        HttpSession before = request.getSession(false);
        if (before != null) {
            before.invalidate();
        }
        request.getSession(true)
                .setAttribute(PendingSignIn.ATTRIBUTE, new PendingSignIn(operator, provider));
    }

    private static void store(VaadinSession session, Operator operator) {
        // Pages refresh themselves, so only a change or the user's input resets the idle timeout.
        operator.startPolling();
        session.setAttribute(Operator.class, operator);
        session.setAttribute(OidcSession.class, null);
        session.getSession().setAttribute(Operator.class.getName(), operator);
    }

    /** Returns whether an HTTP session has a signed-in user. It does not take Vaadin's lock. */
    public static boolean isSignedIn(HttpSession session) {
        try {
            return session.getAttribute(Operator.class.getName()) instanceof Operator operator
                    && operator.may(Users.CHANGE_PASSWORD);
        } catch (ManagementException | IllegalStateException ended) {
            return false;
        }
    }

    /** Resets the idle timeout after the user's input. Forgets a user whose session has ended. */
    public static void keepAlive() {
        Operator operator = operatorOrNull();
        try {
            if (operator != null) {
                operator.keepAlive();
            }
        } catch (ManagementException ended) {
            VaadinSession.getCurrent().setAttribute(Operator.class, null);
        }
    }

    /** Leaves a page whose session has ended. Another tab may have signed in again meanwhile. */
    static void leaveEndedSession() {
        leaveFor(Links.LOGIN);
    }

    /**
     * The first destination wins. A refresh can notice a sign-out before the browser has left, and
     * must not divert it from the provider's sign-out page.
     */
    static void leaveFor(String location) {
        UI ui = UI.getCurrent();
        if (ComponentUtil.getData(ui, DESTINATION) == null) {
            ComponentUtil.setData(ui, DESTINATION, location);
            ui.getPage().setLocation(location);
        }
    }

    /** Sets the cookie that signs this browser in again automatically after the node restarts. */
    static void setResumeCookie() {
        String name = RESUME_COOKIE + "-" + VaadinServletRequest.getCurrent().getServerPort();
        Cookie cookie = new Cookie(name, operator().issueResumeToken());
        cookie.setPath("/");
        cookie.setHttpOnly(true);
        cookie.setSecure(VaadinRequest.getCurrent().isSecure());
        cookie.setAttribute("SameSite", "Strict");
        cookie.setMaxAge(RESUME_COOKIE_AGE_S);
        VaadinResponse.getCurrent().addCookie(cookie);
    }

    /** Signs the user in to a new session, after OpenID Connect or with a valid resume cookie. */
    public static void resumeSession(SessionInitEvent event) {
        WrappedSession http = event.getRequest().getWrappedSession();
        if (http.getAttribute(PendingSignIn.ATTRIBUTE) instanceof PendingSignIn pending) {
            http.removeAttribute(PendingSignIn.ATTRIBUTE);
            store(event.getSession(), pending.operator());
            event.getSession().setAttribute(OidcSession.class, pending.provider());
            return;
        }
        Cookie[] cookies = event.getRequest().getCookies();
        if (cookies == null) {
            return;
        }
        Management management =
                management(((VaadinServletService) event.getService()).getServlet());
        Stream.of(cookies)
                .filter(cookie -> cookie.getName().startsWith(RESUME_COOKIE))
                .map(cookie ->
                        management.resumeSession(
                                cookie.getValue(), event.getRequest().getRemoteAddr()))
                .flatMap(Optional::stream)
                .findFirst()
                .ifPresent(operator -> store(event.getSession(), operator));
    }

    /** Signs the user out, invalidates the session and redirects to the sign-in page. */
    static void signOut() {
        signOut(Links.LOGIN);
    }

    /** Signs the user out, and also out of the OpenID Connect provider if they came from one. */
    static void signOutEverywhere() {
        signOut(
                Optional.ofNullable(VaadinSession.getCurrent().getAttribute(OidcSession.class))
                        .flatMap(OidcSession::signOutUri)
                        .map(URI::toASCIIString)
                        .orElse(Links.LOGIN));
    }

    private static void signOut(String nextLocation) {
        Operator operator = operatorOrNull();
        if (operator != null) {
            operator.signOut();
        }
        leaveFor(nextLocation);
        VaadinSession.getCurrent().getSession().invalidate();
    }

    /** Returns the remote address of the current request. */
    public static String remoteAddress() {
        return VaadinRequest.getCurrent().getRemoteAddr();
    }
}
