package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.value.ValueChangeMode;
import com.vaadin.flow.router.Route;

import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.retention.StorageUsage;
import io.waystation.management.monitoring.storage.StorageReport;
import io.waystation.management.monitoring.storage.StorageReport.Disk;
import io.waystation.management.monitoring.storage.StorageReport.Usage;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.util.concurrent.TimeUnit;

/** Shows what uses the disks, who holds it, and when the disks will be full. */
@Route(value = Links.STORAGE, layout = MainLayout.class)
public final class StorageView extends LiveView<StorageReport> {
    private static final long serialVersionUID = 1;
    private static final long HORIZON_S = TimeUnit.DAYS.toSeconds(365);

    private final Rows<Disk> disks = new Rows<>(disk -> disk.group() + "@" + disk.node());
    private final Rows<Usage> usages =
            new Rows<>(usage -> usage.group() + " " + usage.kind() + " " + usage.name());
    private final Paragraph incomplete = new Paragraph();
    private final Paragraph omitted = new Paragraph();
    private volatile String namePart = "";

    public StorageView() {
        super("storage.title");
        incomplete.addClassName("problem");
        incomplete.setVisible(false);
        replaceFilter(searchField());
        add(
                incomplete,
                new Panel(getTranslation("storage.disks"), diskGrid()),
                new Panel(getTranslation("storage.destinations"), usageGrid()),
                omitted,
                new Paragraph(getTranslation("storage.help")));
    }

    private TextField searchField() {
        TextField field = new TextField();
        field.setId("storage-name");
        field.setPlaceholder(getTranslation("storage.name"));
        field.setAriaLabel(getTranslation("storage.name"));
        field.setPrefixComponent(VaadinIcon.SEARCH.create());
        field.setValueChangeMode(ValueChangeMode.LAZY);
        field.addValueChangeListener(event -> {
            namePart = event.getValue().strip();
            refresh();
        });
        return field;
    }

    private Component diskGrid() {
        DataGrid<Disk> grid = new DataGrid<>(disks);
        grid.setId("disks");
        grid.setAllRowsVisible(true);
        grid.link("overview.group", Disk::group, Links::brokerGroup);
        grid.link("storage.node", Disk::node, Links::node);
        grid.quantity("storage.total", Disk::totalBytes, Formats::bytes);
        grid.quantity("storage.free", Disk::freeBytes, Formats::bytes);
        grid.text("storage.untilFull", this::untilFull);
        return grid;
    }

    private String untilFull(Disk disk) {
        return disk.trend() == StorageReport.Trend.GROWING && disk.secondsUntilFull() < HORIZON_S
                ? Formats.duration(TimeUnit.SECONDS.toMillis(disk.secondsUntilFull()))
                : getTranslation("storage.trend." + disk.trend());
    }

    private Component usageGrid() {
        DataGrid<Usage> grid = new DataGrid<>(usages);
        grid.setId("usage");
        grid.whenEmpty("storage.empty");
        grid.rowLink("storage.name", Usage::name, StorageView::page);
        grid.text("storage.kind", usage -> getTranslation("storage.kind." + usage.kind()));
        grid.link("overview.group", Usage::group, Links::brokerGroup);
        grid.quantity("storage.bytes", Usage::bytes, Formats::bytes);
        grid.quantity(
                "storage.quota",
                Usage::quotaBytes,
                bytes -> bytes == 0 ? Formats.NONE : Formats.bytes(bytes));
        grid.quantity("storage.held", Usage::heldBytes, Formats::bytes);
        grid.text("storage.heldBy", this::holder);
        grid.badge("overview.state", this::state);
        return grid;
    }

    private static String page(Usage usage) {
        return switch (usage.kind()) {
            case "jms-queue" -> Links.jmsDestination(DestinationKind.QUEUE, usage.name());
            case "jms-topic" -> Links.jmsDestination(DestinationKind.TOPIC, usage.name());
            case "topic" -> Links.topic(usage.name());
            default -> "";
        };
    }

    private String holder(Usage usage) {
        String[] parts = usage.heldBy().split(":", 2);
        return parts[0].isEmpty()
                ? Formats.NONE
                : getTranslation("storage.holder." + parts[0], parts[parts.length - 1]);
    }

    private Span state(Usage usage) {
        Status status =
                switch (usage.state()) {
                    case REFUSED -> Status.ERROR;
                    case NEAR_QUOTA -> Status.WARNING;
                    case MEASURING -> Status.NEUTRAL;
                    case OK -> Status.OK;
                };
        return status.badge(getTranslation("storage.state." + usage.state()));
    }

    @Override
    public StorageReport fetch(Operator operator) {
        return operator.feature(StorageUsage.class).report(namePart);
    }

    @Override
    public void show(StorageReport report) {
        disks.show(report.disks());
        usages.show(report.destinations());
        incomplete.setVisible(!report.incomplete().isEmpty());
        incomplete.setText(
                getTranslation("storage.incomplete", String.join(", ", report.incomplete())));
        omitted.setVisible(report.omitted() > 0);
        omitted.setText(getTranslation("storage.omitted", report.omitted()));
    }
}
