package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.Resource;
import io.waystation.management.monitoring.alert.Acknowledgement;
import io.waystation.management.monitoring.alert.Alarm;
import io.waystation.management.monitoring.alert.AlarmActions;
import io.waystation.management.monitoring.alert.AlarmCatalog;
import io.waystation.management.monitoring.alert.AlarmType;
import io.waystation.management.monitoring.alert.ClusterAlarm;
import io.waystation.management.monitoring.alert.ClusterAlarm.State;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.HelpLink;
import io.waystation.webapp.ui.Status;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Lists each active alarm once, with its occurrences and remedy. Hidden while there are none. */
public final class AlarmList extends Div {
    private static final long serialVersionUID = 1;

    /** The number of occurrences that are shown until the details are opened. */
    private static final int COLLAPSED_MAX = 3;

    private final ConsoleView view;
    private final transient AlarmRemedies remedies;
    private final transient Set<String> expanded = new HashSet<>();
    private transient List<ClusterAlarm> shown = List.of();
    private transient @Nullable Resource owner;

    public AlarmList(ConsoleView view) {
        this.view = view;
        remedies = new AlarmRemedies(view);
        setId("alarms");
        addClassName("alarms");
        getElement().setAttribute("role", "status");
        setVisible(false);
    }

    /** Shows only the cluster's own alarms that are not silenced. */
    void showOfCluster(List<ClusterAlarm> alarms) {
        show(
                alarms.stream()
                        .filter(alarm -> alarm.state() != State.SILENCED)
                        .filter(alarm -> !AlarmCatalog.named(alarm.name()).concernsApplications())
                        .toList());
    }

    /** Shows the alarms of one owner. An acknowledgement then leaves those of others open. */
    public void showOf(Resource owner, List<ClusterAlarm> alarms) {
        this.owner = owner;
        show(alarms);
    }

    void show(List<ClusterAlarm> alarms) {
        // A click on a button that has just been replaced would be lost.
        if (!alarms.equals(shown)) {
            shown = alarms;
            draw();
        }
    }

    private void draw() {
        removeAll();
        shown.forEach(alarm -> add(entry(alarm)));
        setVisible(!shown.isEmpty());
    }

    private Div entry(ClusterAlarm alarm) {
        AlarmType type = AlarmCatalog.named(alarm.name());
        Div remedy = new Div(new Span(type.in(getLocale()).remedy()));
        boolean isShared =
                alarm.occurrences().stream().map(AlarmRemedies::target).distinct().count() == 1;
        if (isShared) {
            remedies.of(alarm.occurrences().getFirst()).ifPresent(remedy::add);
        }
        remedy.add(new HelpLink(type.manual()));
        Div entry = new Div(heading(alarm, type), occurrences(alarm, !isShared), remedy);
        entry.setId("alarm-" + alarm.name());
        entry.addClassName(Status.of(alarm).className());
        Acknowledgement taken = alarm.acknowledgement();
        if (taken != null) {
            entry.add(
                    label(
                            getTranslation(
                                    "alarm.acknowledged",
                                    taken.user(),
                                    Formats.time(taken.timeMs()),
                                    taken.comment())));
        }
        return entry;
    }

    private Div heading(ClusterAlarm alarm, AlarmType type) {
        Span title = new Span(type.in(getLocale()).title());
        title.addClassName("title");
        Div heading =
                new Div(
                        Status.of(alarm).badge(getTranslation("alarm." + alarm.severity())),
                        title,
                        label(getTranslation("alarm.since", Formats.time(alarm.sinceMs()))),
                        view.button("alarm-details", () -> toggle(alarm.name())));
        if (alarm.state() == State.SILENCED) {
            heading.add(Status.NEUTRAL.badge(getTranslation("alarm.silenced")));
            return heading;
        }
        AlarmForms forms = new AlarmForms(view);
        Optional<Component> acknowledge =
                alarm.state() == State.NEW
                        ? remedies.offer(
                                AlarmActions.ACKNOWLEDGE_ALARM,
                                "acknowledge-alarm",
                                () -> forms.acknowledge(owner, alarm))
                        : remedies.offer(
                                AlarmActions.ACKNOWLEDGE_ALARM,
                                "unacknowledge-alarm",
                                () -> forms.unacknowledge(owner, alarm));
        acknowledge.ifPresent(heading::add);
        remedies.offer(
                        AlarmActions.SILENCE_ALARM,
                        "silence-alarm",
                        () -> forms.silence(alarm.name(), alarm.places()))
                .ifPresent(heading::add);
        return heading;
    }

    private Div occurrences(ClusterAlarm alarm, boolean withRemedies) {
        boolean isExpanded = expanded.contains(alarm.name());
        List<Alarm> all = alarm.occurrences();
        int count = isExpanded ? all.size() : Math.min(all.size(), COLLAPSED_MAX);
        Div lines = new Div();
        lines.addClassName(isExpanded ? "expanded" : "collapsed");
        for (Alarm each : all.subList(0, count)) {
            Div line = new Div(new Span(each.message(getLocale())));
            if (withRemedies) {
                remedies.of(each).ifPresent(line::add);
            }
            if (isExpanded) {
                line.add(label(each.name() + " " + each.detail()));
            }
            lines.add(line);
        }
        if (count < all.size()) {
            lines.add(label(getTranslation("alarm.more", all.size() - count)));
        }
        return lines;
    }

    private void toggle(String name) {
        if (!expanded.remove(name)) {
            expanded.add(name);
        }
        draw();
    }

    private static Div label(String text) {
        Div label = new Div(text);
        label.addClassName("label");
        return label;
    }
}
