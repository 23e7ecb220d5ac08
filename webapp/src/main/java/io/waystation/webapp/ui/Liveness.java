package io.waystation.webapp.ui;

import com.vaadin.flow.component.AttachEvent;
import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.Tag;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.dependency.JavaScript;
import com.vaadin.flow.component.dependency.StyleSheet;

import io.waystation.management.recovery.site.Consoles;
import io.waystation.management.service.Management;

import java.util.List;
import java.util.concurrent.Future;

/**
 * Greys out the page when its node stops responding or its data is old, and keeps the session alive
 * while the user is active. {@code liveness.js} does the work, because a failed node cannot.
 */
@Tag("waystation-liveness")
@JavaScript("context://liveness.js")
@StyleSheet("context://liveness.css")
public final class Liveness extends Component {

    private static final long serialVersionUID = 1;

    /** A cookie, unlike web storage, is shared among the ports of a host. */
    private static final String REMEMBER_PORT =
            """
            if (/^(localhost|127\\..*|\\[::1])$/.test(location.hostname) && new URL(document.baseURI).pathname === '/')
              document.cookie = `waystation-port-${location.port}=` + $0 + '; path=/; max-age=31536000; samesite=strict';
            """;

    private transient List<Consoles.Console> sent = List.of();

    /**
     * A link to another console.
     *
     * @param hint what is shown instead if the browser has no way to it
     */
    record Link(String id, String name, String url, String hint) {}

    Liveness(Management management) {
        getElement()
                .setAttribute("lang", Texts.closest(getLocale()).toLanguageTag())
                .setAttribute("data-lost", getTranslation("liveness.lost", management.nodeId()))
                .setAttribute("data-age", getTranslation("liveness.age"))
                .setAttribute("data-stale", getTranslation("liveness.stale"))
                .setAttribute("data-others", getTranslation("liveness.others"));
        // Input in a modal dialog counts too.
        getElement().addEventListener("activity", event -> CurrentUser.keepAlive()).allowInert();
        Consoles consoles = management.consoles();
        consoles.own().ifPresent(own -> getElement().setAttribute("data-url", own.url()));
        send(consoles.others());
        Ticker.whileAttached(
                this,
                (ui, operator) -> {
                    List<Consoles.Console> others = consoles.others();
                    Future<?> _ = ui.access(() -> send(others));
                });
    }

    /**
     * Makes the browser note the local port, such as a tunnel's, at which it has reached this node.
     */
    public static void rememberPort(UI ui) {
        CurrentUser.management()
                .consoles()
                .own()
                .ifPresent(own -> ui.getPage().executeJs(REMEMBER_PORT, id(own)));
    }

    private static String id(Consoles.Console console) {
        return Integer.toHexString((console.node() + "@" + console.host()).hashCode());
    }

    @Override
    protected void onAttach(AttachEvent event) {
        getElement().setAttribute("data-ui", Integer.toString(event.getUI().getUIId()));
    }

    private void send(List<Consoles.Console> consoles) {
        if (!consoles.equals(sent)) {
            sent = consoles;
            getElement().setPropertyList("consoles", consoles.stream().map(this::link).toList());
        }
    }

    private Link link(Consoles.Console console) {
        String name =
                console.site().isEmpty()
                        ? console.node()
                        : getTranslation("liveness.atSite", console.node(), console.site());
        return new Link(
                id(console),
                name,
                console.url(),
                getTranslation("liveness.needsTunnel", name, console.host()));
    }
}
