package io.waystation.webapp.ui;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.dialog.Dialog;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.service.Operator;

/** A page whose node restarts: it says so, waits, and comes back by itself, signed in. */
public final class RestartScreen {

    /**
     * Sessions end with the node: when this page's is not known any more, the node is back. The
     * component library may notice that first, and loads whatever the address is.
     */
    private static final String WAIT =
            """
            history.replaceState(null, '', $1);
            const look = async () => {
              try {
                const beat = await fetch('/?v-r=heartbeat&v-uiId=' + $0, {method: 'POST'});
                if (beat.status === 403 || beat.status === 410) {
                  location.reload();
                  return;
                }
              } catch (noAnswer) {
                // It is down, or not up yet.
              }
              setTimeout(look, 500);
            };
            look();
            """;

    private RestartScreen() {}

    /**
     * Has this node restart, as soon as the browser waits for that.
     *
     * @param path of the page that is there afterwards
     */
    public static void begin(ConsoleView view, String path) {
        Operator operator = view.operator();
        String node = CurrentUser.management().nodeId();
        UI ui = UI.getCurrent();
        CurrentUser.returnLater();
        Dialog dialog = new Dialog(new Paragraph(view.getTranslation("restart.waits")));
        dialog.setId("restarts");
        dialog.setCloseOnEsc(false);
        dialog.setCloseOnOutsideClick(false);
        dialog.open();
        ui.getPage()
                .executeJs(WAIT, ui.getUIId(), path)
                .then(
                        waits -> {
                            if (!view.attempt(() -> operator.nodes().restart(node))) {
                                dialog.close();
                            }
                        });
    }
}
