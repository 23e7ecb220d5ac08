package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.alert.Alarm;
import io.waystation.webapp.ui.Formats;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Lists the active alarms with their start times. Hidden while there are none. */
final class AlarmList extends Div {

    private static final long serialVersionUID = 1;

    private transient List<Alarm> shown = List.of();

    AlarmList() {
        setId("alarms");
        addClassName("alarms");
        getElement().setAttribute("role", "status");
        setVisible(false);
    }

    /**
     * Displays the alarms.
     *
     * @param remedy returns the button for an alarm's corrective action, if it has one
     */
    void show(List<Alarm> alarms, Function<Alarm, Optional<Button>> remedy) {
        // Skip redrawing an unchanged list, because a click on a just-replaced button would be
        // lost.
        if (alarms.equals(shown)) {
            return;
        }
        shown = alarms;
        removeAll();
        alarms.forEach(alarm -> add(line(alarm, remedy)));
        setVisible(!alarms.isEmpty());
    }

    private Div line(Alarm alarm, Function<Alarm, Optional<Button>> remedy) {
        Span description =
                new Span(
                        getTranslation(
                                "alarm." + alarm.kind(),
                                alarm.of(),
                                alarm.value(),
                                alarm.subject()));
        if (!alarm.detail().isEmpty()) {
            Div detail = new Div(alarm.detail());
            detail.addClassName("label");
            description.add(detail);
        }
        remedy.apply(alarm).ifPresent(description::add);
        String since = Formats.time(alarm.sinceMs());
        Span when = new Span(getTranslation("alarm.since", since));
        when.addClassName("label");
        when.getStyle().set("white-space", "nowrap");
        return new Div(description, when);
    }
}
