package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.alert.Alarm;
import io.waystation.webapp.ui.Formats;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What an operator should look at, and since when; nothing is seen while there is nothing. */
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
     * @param remedy the button that an alarm offers, if any
     */
    void show(List<Alarm> alarms, Function<Alarm, Optional<Button>> remedy) {
        // A click on a button that has just been replaced would be lost.
        if (alarms.equals(shown)) {
            return;
        }
        shown = alarms;
        removeAll();
        alarms.forEach(alarm -> add(line(alarm, remedy)));
        setVisible(!alarms.isEmpty());
    }

    private Div line(Alarm alarm, Function<Alarm, Optional<Button>> remedy) {
        Span what =
                new Span(
                        getTranslation(
                                "alarm." + alarm.kind(),
                                alarm.of(),
                                alarm.value(),
                                alarm.subject()));
        if (!alarm.detail().isEmpty()) {
            Div detail = new Div(alarm.detail());
            detail.addClassName("label");
            what.add(detail);
        }
        remedy.apply(alarm).ifPresent(what::add);
        String since = Formats.time(alarm.sinceMs());
        Span when = new Span(getTranslation("alarm.since", since));
        when.addClassName("label");
        when.getStyle().set("white-space", "nowrap");
        return new Div(what, when);
    }
}
