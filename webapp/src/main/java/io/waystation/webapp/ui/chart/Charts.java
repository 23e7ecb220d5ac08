package io.waystation.webapp.ui.chart;

import io.waystation.management.monitoring.metrics.History;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.select.Select;

import io.waystation.management.cluster.MasterChange;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.monitoring.metrics.Period;
import io.waystation.management.monitoring.metrics.PrimaryChange;
import io.waystation.management.monitoring.metrics.Timeline;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A set of charts that show several metrics over the same time period. A refreshing page calls
 * {@link #load}, then {@link #show}.
 */
public final class Charts extends Div {
    private static final long serialVersionUID = 1;

    /** The metric history for one time period, and the recent master changes. */
    public record Data(Period period, Timeline timeline, List<MasterChange> changes) {}

    private final transient List<Chart> charts;
    private final transient Marks marks = new Marks();
    private volatile Period period = Period.HOUR;
    private transient volatile @Nullable Data shown;
    private String shownSubject = "";

    public Charts(Measure... measures) {
        addClassName("columns");
        charts = Stream.of(measures).map(Chart::new).toList();
        charts.forEach(this::add);
    }

    /** Creates the control that selects the period and refreshes the view. */
    public Select<Period> periodSelector(ConsoleView view) {
        Select<Period> select = new Select<>();
        select.setId("period");
        select.setWidth("8rem");
        select.setAriaLabel(getTranslation("charts.period"));
        select.setItems(Period.values());
        select.setItemLabelGenerator(each -> getTranslation("period." + each));
        select.setValue(period);
        select.addValueChangeListener(
                event -> {
                    period = event.getValue();
                    view.attempt(view::refresh);
                });
        return select;
    }

    /**
     * Reads the metric history for the selected period, or returns the displayed data if there are
     * no newer samples. Does not need the Vaadin session lock.
     */
    public Data load(Operator operator) {
        Period requested = period;
        Data last = shown;
        boolean isCurrent =
                last != null
                        && last.period == requested
                        && last.timeline.toMs() == operator.feature(History.class).endMs(requested);
        if (isCurrent) {
            return new Data(requested, Objects.requireNonNull(last).timeline, marks.latest());
        }
        marks.refresh(operator);
        Timeline timeline = operator.feature(History.class).read(requested);
        return new Data(requested, timeline, marks.latest());
    }

    /** Draws every time series in the data. */
    public void show(Data data) {
        show(data, "");
    }

    /**
     * Draws only the time series of one topic, group or node, including those of its replicas
     * ({@code group@node}).
     */
    public void show(Data data, String subject) {
        show(data, subject, linesOf(subject), _ -> true);
    }

    /** Draws only the time series and marks of one broker group. */
    public void showBrokerGroup(Data data, String group) {
        show(data, group, linesOf(group), group::equals);
    }

    private static Predicate<String> linesOf(String subject) {
        return line -> subject.isEmpty() || List.of(line.split("@")).contains(subject);
    }

    /** Draws only the time series of one subject, whose name may contain any character. */
    public void showExactly(Data data, String subject) {
        show(data, subject, subject::equals, _ -> true);
    }

    private void show(
            Data data, String subject, Predicate<String> lines, Predicate<String> groups) {
        if (data.period != period || (data.equals(shown) && subject.equals(shownSubject))) {
            return;
        }
        shown = data;
        shownSubject = subject;
        Stream<Marks.Mark> masters =
                data.changes.stream()
                        .filter(change -> change.atMs() >= data.timeline.fromMs())
                        .filter(change -> groups.test(change.group()))
                        .map(change -> Marks.describe(change, this));
        Stream<Marks.Mark> sites =
                PrimaryChange.in(data.timeline).stream()
                        .filter(change -> groups.test(change.group()))
                        .map(change -> Marks.describe(change, this));
        List<Marks.Mark> visible = Stream.concat(masters, sites).toList();
        charts.forEach(chart -> chart.show(data.timeline, lines, visible));
    }
}
