package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.grid.GridVariant;

import io.waystation.management.cluster.event.Event;
import io.waystation.management.monitoring.alert.AlarmCatalog;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Rows;

import java.time.Instant;
import java.util.List;

/** A list of the cluster's events. */
final class EventGrid extends DataGrid<Event> {
    private static final long serialVersionUID = 1;

    private final Rows<Event> rows = new Rows<>(Event::toString);

    EventGrid() {
        setId("events");
        setItems(rows);
        setSelectionMode(SelectionMode.NONE);
        addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        whenEmpty("events.empty");
        time("audit.at", Event::atMs).setAutoWidth(false).setWidth("9.75rem").setFlexGrow(0);
        rowLink("events.subject", this::subject, EventGrid::url)
                .setAutoWidth(false)
                .setWidth("5rem");
        text("overview.event", this::describe).setAutoWidth(false).setFlexGrow(4);
    }

    private static String url(Event event) {
        return switch (event.kind().subject()) {
            case BROKER_GROUP -> Links.brokerGroup(event.subject());
            case NODE -> Links.node(event.subject());
            case OTHER, NONE -> "";
        };
    }

    private String subject(Event event) {
        return Formats.orNone(
                event.kind() == Event.Kind.ALARM_ENDED ? event.after() : event.subject());
    }

    private String describe(Event event) {
        if (event.kind() == Event.Kind.ALARM_ENDED) {
            return getTranslation(
                    "events.ALARM_ENDED",
                    AlarmCatalog.named(event.subject()).in(getLocale()).title(),
                    Formats.time(Instant.parse(event.before()).toEpochMilli()));
        }
        String change =
                (event.before().isEmpty() ? "" : event.before() + " → ")
                        + Formats.orNone(event.after());
        String text =
                event.kind() == Event.Kind.MASTER_CHANGE
                        ? getTranslation("history.cause." + event.reason()) + ": " + change
                        : getTranslation("events." + event.kind(), change);
        return event.downtimeMs() < 0
                ? text
                : getTranslation(
                        "overview.downtime",
                        text,
                        Formats.unbroken(Formats.duration(event.downtimeMs())));
    }

    void show(List<Event> events) {
        rows.show(events);
    }
}
