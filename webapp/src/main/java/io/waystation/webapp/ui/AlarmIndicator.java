package io.waystation.webapp.ui;

import com.vaadin.flow.component.html.Anchor;

import io.waystation.management.alert.Alarms;

import java.util.concurrent.Future;

/** A badge in the page header that shows the number of active alarms and links to the overview. */
final class AlarmIndicator extends Anchor {
    private static final long serialVersionUID = 1;

    AlarmIndicator(Alarms alarms) {
        setId("alarm-indicator");
        setHref("./");
        show(alarms.count());
        Ticker.whileAttached(
                this,
                (ui, operator) -> {
                    Future<?> unused = ui.access(() -> show(alarms.count()));
                });
    }

    private void show(int alarms) {
        setText(getTranslation("layout.alarms", alarms));
        (alarms == 0 ? Status.OK : Status.ERROR).apply(this);
    }
}
