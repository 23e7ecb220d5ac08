package io.waystation.webapp;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.Alarm;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** What an operator should look at, and since when; nothing is seen while there is nothing. */
final class AlarmList extends Div {

    private static final long serialVersionUID = 1;

    AlarmList() {
        setId("alarms");
        addClassName("alarms");
        getElement().setAttribute("role", "status");
        setVisible(false);
    }

    void show(List<Alarm> alarms) {
        removeAll();
        alarms.forEach(alarm -> add(line(alarm)));
        setVisible(!alarms.isEmpty());
    }

    private Div line(Alarm alarm) {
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
        Instant since = Instant.ofEpochMilli(alarm.sinceMs()).truncatedTo(ChronoUnit.SECONDS);
        Span when = new Span(getTranslation("alarm.since", since));
        when.addClassName("label");
        return new Div(what, when);
    }
}
