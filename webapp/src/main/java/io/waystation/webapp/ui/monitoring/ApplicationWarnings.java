package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.monitoring.alert.AlarmCatalog;
import io.waystation.management.monitoring.alert.ClusterAlarm;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Status;

import java.util.List;
import java.util.stream.Collectors;

/** One line that names the warnings about applications. Hidden while there are none. */
final class ApplicationWarnings extends Div {
    private static final long serialVersionUID = 1;

    private final Span count = Status.WARNING.badge("");
    private final Anchor titles = new Anchor(Links.ALARMS, "");

    ApplicationWarnings() {
        setId("application-warnings");
        addClassNames("panel", "one-line");
        add(count, titles);
        setVisible(false);
    }

    void show(List<ClusterAlarm> alarms) {
        List<ClusterAlarm> warnings =
                alarms.stream()
                        .filter(alarm -> alarm.state() != ClusterAlarm.State.SILENCED)
                        .filter(alarm -> AlarmCatalog.named(alarm.name()).concernsApplications())
                        .toList();
        count.setText(getTranslation("overview.applicationWarnings", warnings.size()));
        titles.setText(
                warnings.stream()
                        .map(alarm -> AlarmCatalog.named(alarm.name()).in(getLocale()).title())
                        .collect(Collectors.joining(" · ")));
        setVisible(!warnings.isEmpty());
    }
}
