package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.dialog.Dialog;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.cluster.Nodes;
import io.waystation.management.service.Operator;

import java.util.function.BooleanSupplier;

/**
 * A modal dialog shown while this node restarts. The page reloads, still signed in, once the node
 * is back.
 */
public final class RestartScreen {

    /**
     * A script that polls the Vaadin heartbeat and reloads when the session is rejected, which
     * means that the node has restarted. It sets the target URL first, because Vaadin may detect
     * the restart earlier and reload the current URL.
     */
    private static final String WAIT_SCRIPT =
            """
            window.awaitsRestart = true;
            if ($1) history.replaceState(null, '', new URL($1, document.baseURI));
            const look = async () => {
              try {
                const beat = await fetch('?v-r=heartbeat&v-uiId=' + $0, {method: 'POST'});
                if (beat.status === 403 || beat.status === 410) {
                  location.reload();
                  return;
                }
              } catch (noAnswer) {
                // The node is still down.
              }
              setTimeout(look, 500);
            };
            look();
            """;

    private RestartScreen() {}

    /** Lets the user stay signed in across a restart that begins within 15 minutes. */
    public static void keepSignedIn() {
        CurrentUser.setResumeCookie();
    }

    /** Reloads the current page once this node has restarted, without blocking it until then. */
    public static void reloadAfterRestart() {
        UI ui = UI.getCurrent();
        var _ = ui.getPage().executeJs(WAIT_SCRIPT, ui.getUIId(), "");
    }

    /**
     * Shows the dialog, and restarts this node once the browser has started polling.
     *
     * @param path the page to load after the restart, relative to the console's root
     */
    public static void restartNode(ConsoleView view, String path) {
        restartNode(view, path, false);
    }

    /** Like {@link #restartNode(ConsoleView, String)}; {@code now} skips the wait for clients. */
    public static void restartNode(ConsoleView view, String path, boolean now) {
        Operator operator = view.operator();
        String node = CurrentUser.management().nodeId();
        CurrentUser.setResumeCookie();
        show(
                view,
                path,
                () -> view.attempt(() -> operator.feature(Nodes.class).restart(node, now)));
    }

    /**
     * Like {@link #restartNode}, for a page on which no user is signed in.
     *
     * @param restart restarts this node, or reports why it cannot and returns false
     */
    public static void show(Component view, String path, BooleanSupplier restart) {
        UI ui = UI.getCurrent();
        Dialog dialog = new Dialog(new Paragraph(view.getTranslation("restart.waits")));
        dialog.setId("restarts");
        dialog.setCloseOnEsc(false);
        dialog.setCloseOnOutsideClick(false);
        dialog.open();
        ui.getPage()
                .executeJs(WAIT_SCRIPT, ui.getUIId(), path)
                .then(waits -> {
                    if (!restart.getAsBoolean()) {
                        dialog.close();
                    }
                });
    }
}
