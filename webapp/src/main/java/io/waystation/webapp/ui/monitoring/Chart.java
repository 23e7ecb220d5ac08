package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.dependency.JavaScript;
import com.vaadin.flow.component.dependency.StyleSheet;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.dom.Element;

import io.waystation.management.metrics.Measure;
import io.waystation.management.metrics.Timeline;

/** One measure over time, a line for each thing; {@code charts.js} draws it with uPlot. */
@StyleSheet("context://uplot/uPlot.min.css")
@JavaScript("context://uplot/uPlot.iife.min.js")
@JavaScript("context://charts.js")
final class Chart extends Div {

    private static final long serialVersionUID = 1;

    private final Measure measure;
    private final Element lines = new Element("waystation-chart");

    Chart(Measure measure) {
        this.measure = measure;
        Span label = new Span(getTranslation("measure." + measure));
        label.addClassName("label");
        add(label);
        getElement().appendChild(lines);
        setId("chart-" + measure);
        addClassName("chart");
    }

    /** Not seen while nothing of it was measured. */
    void show(Timeline timeline) {
        Timeline own = timeline.of(measure);
        setVisible(!own.lines().isEmpty());
        if (isVisible()) {
            lines.executeJs("this.show($0, $1)", own, getLocale().toLanguageTag());
        }
    }
}
