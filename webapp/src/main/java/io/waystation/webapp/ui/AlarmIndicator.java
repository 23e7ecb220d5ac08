package io.waystation.webapp.ui;

import com.vaadin.flow.component.html.Anchor;

import io.waystation.management.ManagementException;
import io.waystation.management.monitoring.alert.Alarms;
import io.waystation.management.monitoring.alert.ClusterAlarm;

import java.util.List;
import java.util.concurrent.Future;

/** A badge in the page header that shows the number of active alarms and links to them. */
final class AlarmIndicator extends Anchor {
    private static final long serialVersionUID = 1;

    AlarmIndicator(Alarms alarms) {
        setId("alarm-indicator");
        setHref(Links.ALARMS);
        show(alarms.summary(), alarms.isClear());
        Ticker.whileAttached(
                this,
                (ui, operator) -> {
                    try {
                        List<ClusterAlarm> active = alarms.summary();
                        boolean isClear = alarms.isClear();
                        Future<?> _ = ui.access(() -> show(active, isClear));
                    } catch (ManagementException sessionEnded) {
                        // Every page has this badge, so one that does not refresh is left too.
                        Future<?> _ = ui.access(CurrentUser::leaveEndedSession);
                    }
                });
    }

    private void show(List<ClusterAlarm> active, boolean isClear) {
        boolean isKnown = isClear || !active.isEmpty();
        setText(
                getTranslation(
                        isKnown ? "layout.alarms" : "liveness.alarmsUnknown", active.size()));
        active.stream()
                .findFirst()
                .map(Status::of)
                .orElse(isClear ? Status.OK : Status.NEUTRAL)
                .apply(this);
    }
}
