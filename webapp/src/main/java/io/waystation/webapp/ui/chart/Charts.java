package io.waystation.webapp.ui.chart;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.select.Select;

import io.waystation.management.cluster.MasterChange;
import io.waystation.management.monitoring.metrics.History;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.monitoring.metrics.Period;
import io.waystation.management.monitoring.metrics.PrimaryChange;
import io.waystation.management.monitoring.metrics.Timeline;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.Clicks;
import io.waystation.webapp.ui.ConsoleView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A set of charts that show several metrics over the same time period. A refreshing page calls
 * {@link #load}, then {@link #show}.
 */
public final class Charts extends Div {
    private static final long serialVersionUID = 1;
    private static final String FROM = "event.detail.fromMs";
    private static final String TO = "event.detail.toMs";

    /** What the charts cover: the latest period, or a range in it if {@code toMs} is not 0. */
    public record Range(Period period, long fromMs, long toMs) {}

    /** The metric history for one range, and the recent master changes. */
    public record Data(Range range, Timeline timeline, List<MasterChange> changes) {}

    private final transient List<Chart> charts;
    private final transient Marks marks = new Marks();
    private final Button zoomOut = new Button(getTranslation("charts.zoomOut"));
    private transient volatile Range range = new Range(Period.HOUR, 0, 0);
    private transient volatile @Nullable Data shown;
    private String shownSubject = "";

    public Charts(Measure... measures) {
        addClassName("columns");
        charts = Stream.of(measures).map(Chart::new).toList();
        charts.forEach(this::add);
    }

    /** Creates the controls that select the period, and lets a drag across a chart zoom in. */
    public Component periodSelector(ConsoleView view) {
        getElement()
                .addEventListener(
                        "zoom",
                        event ->
                                change(
                                        view,
                                        new Range(
                                                range.period,
                                                event.getEventData().path(FROM).asLong(),
                                                event.getEventData().path(TO).asLong())))
                .addEventData(FROM)
                .addEventData(TO);
        zoomOut.setId("zoom-out");
        zoomOut.setVisible(false);
        zoomOut.addClickListener(Clicks.once(() -> change(view, new Range(range.period, 0, 0))));
        Select<Period> select = new Select<>();
        select.setId("period");
        select.setWidth("8rem");
        select.setAriaLabel(getTranslation("charts.period"));
        select.setItems(Period.values());
        select.setItemLabelGenerator(each -> getTranslation("period." + each));
        select.setValue(range.period);
        select.addValueChangeListener(event -> change(view, new Range(event.getValue(), 0, 0)));
        Span controls = new Span(zoomOut, select);
        controls.addClassName("period");
        return controls;
    }

    /** Shows or hides the charts of some measures. */
    public void setVisible(Set<Measure> measures, boolean isVisible) {
        charts.stream()
                .filter(chart -> measures.contains(chart.measure))
                .forEach(chart -> chart.setVisible(isVisible));
    }

    private void change(ConsoleView view, Range next) {
        range = next;
        zoomOut.setVisible(next.toMs != 0);
        view.attempt(view::refresh);
    }

    /**
     * Reads the metric history for the selected period, or returns the displayed data if there are
     * no newer samples. Does not need the Vaadin session lock.
     */
    public Data load(Operator operator) {
        Range requested = range;
        History history = operator.feature(History.class);
        boolean isZoomed = requested.toMs != 0;
        Data last = shown;
        boolean isCurrent =
                last != null
                        && last.range.equals(requested)
                        && (isZoomed || last.timeline.toMs() == history.endMs(requested.period));
        if (isCurrent) {
            return new Data(requested, Objects.requireNonNull(last).timeline, marks.latest());
        }
        marks.refresh(operator);
        Timeline timeline =
                isZoomed
                        ? history.read(requested.fromMs, requested.toMs)
                        : history.read(requested.period);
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
        if (!data.range.equals(range) || (data.equals(shown) && subject.equals(shownSubject))) {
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
