package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.ManagementException;
import io.waystation.management.monitoring.alert.Alarms;
import io.waystation.webapp.ui.Ticker;

import java.util.List;
import java.util.concurrent.Future;

/**
 * Warns that a page of topics, consumer groups or messages omits broker groups without a master.
 */
final class PartialFiguresNotice extends Paragraph {

    private static final long serialVersionUID = 1;

    PartialFiguresNotice() {
        setId("partial-figures");
        addClassName("problem");
        setVisible(false);
        Ticker.whileAttached(
                this,
                (ui, operator) -> {
                    try {
                        List<String> groups = operator.feature(Alarms.class).groupsWithoutMaster();
                        Future<?> unused = ui.access(() -> show(groups));
                    } catch (ManagementException sessionEnded) {
                        // The page's header leaves the page.
                    }
                });
    }

    private void show(List<String> groups) {
        setText(getTranslation("liveness.partial", String.join(", ", groups)));
        setVisible(!groups.isEmpty());
    }
}
