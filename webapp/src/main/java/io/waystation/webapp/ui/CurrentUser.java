package io.waystation.webapp.ui;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.server.SessionInitEvent;
import com.vaadin.flow.server.VaadinRequest;
import com.vaadin.flow.server.VaadinResponse;
import com.vaadin.flow.server.VaadinService;
import com.vaadin.flow.server.VaadinServlet;
import com.vaadin.flow.server.VaadinServletService;
import com.vaadin.flow.server.VaadinSession;

import io.waystation.management.service.Management;
import io.waystation.management.service.Operator;

import jakarta.servlet.http.Cookie;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Who is signed in, in the session of the request that is being answered. */
public final class CurrentUser {

    /** Holds what lets somebody in again after a restart of this node. */
    private static final String RETURN_COOKIE = "waystation-return";

    private static final int RETURN_S_MAX = (int) TimeUnit.MINUTES.toSeconds(15);

    private CurrentUser() {}

    public static Management management() {
        return management(VaadinServlet.getCurrent());
    }

    private static Management management(VaadinServlet servlet) {
        return (Management) servlet.getServletContext().getAttribute(Management.class.getName());
    }

    public static @Nullable Operator ifAny() {
        return VaadinSession.getCurrent().getAttribute(Operator.class);
    }

    /** For views, which are opened by those who are signed in only. */
    public static Operator operator() {
        Operator operator = ifAny();
        if (operator == null) {
            throw new IllegalStateException("no user is signed in");
        }
        return operator;
    }

    /** From now on; the session's id is a new one, which nobody can have planted. */
    public static void begin(Operator operator) {
        VaadinService.reinitializeSession(VaadinRequest.getCurrent());
        VaadinSession.getCurrent().setAttribute(Operator.class, operator);
    }

    /** Has this browser signed in again by itself when this node has restarted. */
    static void returnLater() {
        Cookie cookie = new Cookie(RETURN_COOKIE, operator().returnTicket());
        cookie.setPath("/");
        cookie.setHttpOnly(true);
        cookie.setSecure(VaadinRequest.getCurrent().isSecure());
        cookie.setAttribute("SameSite", "Strict");
        cookie.setMaxAge(RETURN_S_MAX);
        VaadinResponse.getCurrent().addCookie(cookie);
    }

    /** For each session that begins. */
    public static void returnIfPossible(SessionInitEvent event) {
        Cookie[] cookies = event.getRequest().getCookies();
        if (cookies == null) {
            return;
        }
        Management management =
                management(((VaadinServletService) event.getService()).getServlet());
        Stream.of(cookies)
                .filter(cookie -> cookie.getName().equals(RETURN_COOKIE))
                .findFirst()
                .flatMap(
                        cookie ->
                                management.comeBack(
                                        cookie.getValue(), event.getRequest().getRemoteAddr()))
                .ifPresent(operator -> event.getSession().setAttribute(Operator.class, operator));
    }

    /** No longer: the session goes with all that it holds. */
    static void end() {
        Operator operator = ifAny();
        if (operator != null) {
            operator.signOut();
        }
        UI.getCurrent().getPage().setLocation("login");
        VaadinSession.getCurrent().getSession().invalidate();
    }

    /** The address that the request came from. */
    public static String from() {
        return VaadinRequest.getCurrent().getRemoteAddr();
    }
}
