package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;

import io.waystation.management.monitoring.probe.Availability;
import io.waystation.management.monitoring.probe.Observation;
import io.waystation.management.monitoring.probe.Outage;
import io.waystation.management.monitoring.probe.ProbeResult;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.util.List;

/** The result of each broker group's probes, and the latest outages. */
final class AvailabilityPanel extends Div {
    private static final long serialVersionUID = 1;
    private static final int OUTAGES_MAX = 5;

    record Data(List<Observation> groups, List<Outage> outages) {}

    private final HorizontalLayout groups = new HorizontalLayout();
    private final Rows<Outage> rows =
            new Rows<>(outage -> outage.group() + " " + outage.startMs() + outage.observers());
    private final DataGrid<Outage> outages = new DataGrid<>(rows);

    AvailabilityPanel() {
        setId("availability");
        setWidthFull();
        groups.setWrap(true);
        outages.setId("outages");
        outages.getStyle().setMarginTop("var(--lumo-space-s)");
        outages.setAllRowsVisible(true);
        outages.setSelectionMode(Grid.SelectionMode.NONE);
        outages.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        outages.time("probe.start", Outage::startMs).setFlexGrow(0);
        outages.link("overview.group", Outage::group, Links::brokerGroup).setFlexGrow(0);
        outages.text("probe.length", this::length).setComparator(Outage::durationMs).setFlexGrow(0);
        outages.text(
                        "probe.cause",
                        outage -> describe(outage.cause(), outage.address(), outage.detail()))
                .setAutoWidth(false);
        outages.text("probe.observers", outage -> String.join(", ", outage.observers()))
                .setFlexGrow(0);
        add(new Panel(getTranslation("probe.title"), groups, outages));
        setVisible(false);
    }

    private String length(Outage outage) {
        String length = Formats.unbroken(Formats.duration(outage.durationMs()));
        return outage.ongoing() ? getTranslation("probe.ongoing", length) : length;
    }

    private String describe(ProbeResult result, String address, String detail) {
        return getTranslation("probe.result." + result, address) + ErrorMessages.aside(detail);
    }

    private Span badge(Observation group) {
        ProbeResult result = group.result();
        Status status =
                result == ProbeResult.AVAILABLE
                        ? Status.OK
                        : result.isOutage() ? Status.ERROR : Status.NEUTRAL;
        Span badge = status.badge(group.group() + ": " + describe(result, group.address(), ""));
        badge.setTitle(group.detail());
        return badge;
    }

    static Data load(Operator operator) {
        return new Data(
                operator.feature(Availability.class).probes(),
                operator.feature(Availability.class).outages().stream()
                        .limit(OUTAGES_MAX)
                        .toList());
    }

    void show(Data data) {
        setVisible(!data.groups().isEmpty() || !data.outages().isEmpty());
        groups.removeAll();
        data.groups().forEach(group -> groups.add(badge(group)));
        outages.setVisible(!data.outages().isEmpty());
        rows.show(data.outages());
    }
}
