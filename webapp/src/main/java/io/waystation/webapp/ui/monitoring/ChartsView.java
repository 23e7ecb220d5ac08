package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.radiobutton.RadioButtonGroup;
import com.vaadin.flow.router.Route;

import io.waystation.management.metrics.Measure;
import io.waystation.management.metrics.Period;
import io.waystation.management.metrics.Timeline;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/** How the cluster did in the last hour, day or month; the node pushes what is new. */
@Route(value = "charts", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.MONITORING,
        order = 20,
        icon = VaadinIcon.LINE_CHART,
        title = "charts.title")
public final class ChartsView extends LiveView<ChartsView.Seen> {

    private static final long serialVersionUID = 1;

    /** What was measured in a period. */
    record Seen(Period period, Timeline timeline) {}

    private final List<Chart> charts = Stream.of(Measure.values()).map(Chart::new).toList();
    private volatile Period period = Period.HOUR;
    private transient volatile @Nullable Seen shown;

    public ChartsView() {
        super("charts.title");
        addToBar(periods());
        Div all = new Div();
        all.addClassName("charts");
        charts.forEach(all::add);
        add(all);
    }

    private RadioButtonGroup<Period> periods() {
        RadioButtonGroup<Period> periods = new RadioButtonGroup<>();
        periods.setId("period");
        periods.setItems(Period.values());
        periods.setItemLabelGenerator(each -> getTranslation("period." + each));
        periods.setValue(period);
        periods.addValueChangeListener(
                event -> {
                    period = event.getValue();
                    boolean unused = attempt(this::refresh);
                });
        return periods;
    }

    /** Most often there is nothing new yet. */
    @Override
    public Seen look(Operator operator) {
        Period wanted = period;
        Seen last = shown;
        return last != null && isSame(last, wanted, operator.history().endMs(wanted))
                ? last
                : new Seen(wanted, operator.history().read(wanted));
    }

    private static boolean isSame(Seen seen, Period period, long endMs) {
        return seen.period == period && seen.timeline.toMs() == endMs;
    }

    /** Another period can have been chosen meanwhile. */
    @Override
    public void show(Seen seen) {
        Seen last = shown;
        boolean isShown = last != null && isSame(last, seen.period, seen.timeline.toMs());
        if (seen.period == period && !isShown) {
            shown = seen;
            charts.forEach(chart -> chart.show(seen.timeline));
        }
    }
}
