package io.waystation.bridge.ui;

import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.bridge.Bridges;
import io.waystation.bridge.RemoteBrokers;
import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.config.RemoteBroker;
import io.waystation.bridge.run.BridgeStatus;
import io.waystation.bridge.transfer.BridgedQueue;
import io.waystation.management.ManagementException;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the bridges and the remote brokers. */
@Route(value = "bridges", layout = MainLayout.class)
public final class BridgesView extends LiveView<BridgesView.Content> {
    private static final long serialVersionUID = 1;

    private final Rows<BridgeStatus> bridges = new Rows<>(row -> row.bridge().name());
    private final Rows<RemoteBroker> brokers = new Rows<>(RemoteBroker::name);
    private final Rows<QueueRow> queues =
            new Rows<>(row -> row.bridge + " " + row.progress.queue());
    private final Div problems = new Div();
    private final DataGrid<QueueRow> queueGrid = queueGrid();
    private final Panel queuePanel = new Panel(getTranslation("bridges.queues"), queueGrid);

    /** A queue of a bridge with a pattern. */
    public record QueueRow(String bridge, BridgedQueue progress) {}

    /** What the page shows. */
    public record Content(
            List<BridgeStatus> bridges, List<QueueRow> queues, List<RemoteBroker> brokers) {}

    public BridgesView() {
        super("bridges.title");
        BrokerDialogs brokerDialogs = new BrokerDialogs(this);
        BridgeDialogs bridgeDialogs = new BridgeDialogs(this);
        action(RemoteBrokers.CHANGE_REMOTE_BROKER, "bridge-add-broker", brokerDialogs::add);
        action(Bridges.CHANGE_BRIDGE, "bridge-create", bridgeDialogs::create);
        problems.setId("bridge-problems");
        add(
                new Panel(
                        getTranslation("bridges.title"),
                        bridgeGrid(bridgeDialogs),
                        problems,
                        new Paragraph(getTranslation("bridges.figuresNote"))),
                queuePanel,
                new Panel(getTranslation("bridges.brokers"), brokerGrid(brokerDialogs)),
                new Paragraph(getTranslation("bridges.siteNote")));
    }

    private DataGrid<BridgeStatus> bridgeGrid(BridgeDialogs dialogs) {
        DataGrid<BridgeStatus> grid = grid("bridges", bridges, "bridges.none");
        grid.text("bridges.name", row -> row.bridge().name());
        grid.text("bridges.route", row -> route(row.bridge())).setAutoWidth(false).setFlexGrow(6);
        grid.badge("bridges.state", this::badge);
        grid.quantity("bridges.depth", BridgeStatus::depth, BridgesView::count);
        grid.quantity("bridges.scheduled", BridgeStatus::scheduled, BridgesView::count);
        grid.quantity("bridges.rate", BridgeStatus::rate, Formats::rate);
        grid.quantity("bridges.moved", BridgeStatus::moved, BridgesView::count);
        grid.quantity("bridges.setAside", BridgeStatus::setAside, BridgesView::count);
        new RowActions<BridgeStatus>(this)
                .add(
                        Bridges.CHANGE_BRIDGE,
                        "bridge-start",
                        row -> row.bridge().stopped(),
                        row -> dialogs.start(row.bridge()))
                .add(
                        Bridges.CONTROL_BRIDGE,
                        "bridge-pause",
                        row -> !row.bridge().paused(),
                        row -> control(row, Bridges::pause))
                .add(
                        Bridges.CONTROL_BRIDGE,
                        "bridge-resume",
                        row -> row.bridge().paused(),
                        row -> control(row, Bridges::resume))
                .addToMenu(
                        Bridges.SEE_BRIDGES,
                        "bridge-aside",
                        row -> row.setAside() > 0,
                        this::showSetAside)
                .addToMenu(
                        Bridges.CONTROL_BRIDGE,
                        "bridge-retry",
                        row -> !row.bridge().paused(),
                        row -> control(row, Bridges::retry))
                .addToMenu(
                        Bridges.CHANGE_BRIDGE, "bridge-delete", row -> dialogs.delete(row.bridge()))
                .appendTo(grid, bridges);
        return grid;
    }

    private DataGrid<QueueRow> queueGrid() {
        DataGrid<QueueRow> grid = grid("bridge-queues", queues, "bridges.noQueues");
        grid.rowLink(
                "bridges.kind.QUEUE",
                row -> row.progress.queue(),
                row -> Links.jmsDestination(DestinationKind.QUEUE, row.progress.queue()));
        grid.text("bridges.bridge", QueueRow::bridge);
        grid.quantity("bridges.depth", row -> row.progress.depth(), BridgesView::count);
        grid.quantity("bridges.scheduled", row -> row.progress.scheduled(), BridgesView::count);
        grid.quantity("bridges.moved", row -> row.progress.moved(), BridgesView::count);
        grid.text("bridges.problem", row -> ErrorMessages.translate(row.progress.problem()))
                .setAutoWidth(false)
                .setFlexGrow(4);
        return grid;
    }

    private DataGrid<RemoteBroker> brokerGrid(BrokerDialogs dialogs) {
        DataGrid<RemoteBroker> grid = grid("remote-brokers", brokers, "bridges.noBrokers");
        grid.text("bridges.name", RemoteBroker::name);
        grid.text("bridges.url", RemoteBroker::url).setAutoWidth(false).setFlexGrow(4);
        grid.text("bridges.user", RemoteBroker::user);
        grid.number("bridges.files", row -> (long) row.files().size());
        new RowActions<RemoteBroker>(this)
                .add(Bridges.CONTROL_BRIDGE, "bridge-test", dialogs::test)
                .add(RemoteBrokers.CHANGE_REMOTE_BROKER, "bridge-files", dialogs::files)
                .addToMenu(RemoteBrokers.CHANGE_REMOTE_BROKER, "bridge-edit", dialogs::edit)
                .addToMenu(RemoteBrokers.CHANGE_REMOTE_BROKER, "bridge-delete", dialogs::delete)
                .appendTo(grid, brokers);
        return grid;
    }

    static <T> DataGrid<T> grid(String id, Rows<T> rows, String emptyKey) {
        DataGrid<T> grid = new DataGrid<>(rows);
        grid.setId(id);
        grid.setSelectionMode(Grid.SelectionMode.NONE);
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.setAllRowsVisible(true);
        grid.whenEmpty(emptyKey);
        return grid;
    }

    @Override
    public Content fetch(Operator operator) {
        Bridges feature = operator.feature(Bridges.class);
        List<BridgeStatus> all = feature.list();
        List<QueueRow> rows =
                all.stream()
                        .filter(each -> each.bridge().hasPattern() && each.queues() >= 0)
                        .flatMap(each -> queuesOf(feature, each.bridge().name()))
                        .sorted(
                                Comparator.comparing(
                                                (QueueRow row) -> row.progress.problem().isEmpty())
                                        .thenComparing(row -> row.progress.depth() == 0))
                        .toList();
        return new Content(all, rows, operator.feature(RemoteBrokers.class).list());
    }

    private static Stream<QueueRow> queuesOf(Bridges feature, String bridge) {
        try {
            return feature.queues(bridge).stream().map(each -> new QueueRow(bridge, each));
        } catch (ManagementException justDisconnected) {
            // The bridge's next status gives the cause.
            return Stream.empty();
        }
    }

    @Override
    public void show(Content content) {
        bridges.show(content.bridges);
        brokers.show(content.brokers);
        queueGrid.show(queues, content.queues);
        queuePanel.setVisible(
                content.bridges.stream()
                        .anyMatch(row -> row.bridge().hasPattern() && row.queues() >= 0));
        problems.removeAll();
        content.bridges.stream()
                .filter(row -> !row.problem().isEmpty())
                .collect(
                        Collectors.groupingBy(
                                BridgeStatus::problem,
                                LinkedHashMap::new,
                                Collectors.mapping(
                                        row -> row.bridge().name(), Collectors.joining(", "))))
                .forEach((problem, names) ->
                        problems.add(problem(names + ": " + ErrorMessages.translate(problem))));
    }

    static Paragraph problem(String text) {
        Paragraph line = new Paragraph(text);
        line.addClassName("problem");
        return line;
    }

    private void control(BridgeStatus row, BiConsumer<Bridges, String> change) {
        Bridges feature = operator().feature(Bridges.class);
        inBackground(() -> change.accept(feature, row.bridge().name()), this::refresh);
    }

    private void showSetAside(BridgeStatus row) {
        Links.open(Links.jmsDestination(DestinationKind.QUEUE, row.bridge().asideQueue()));
    }

    private String route(Bridge bridge) {
        return getTranslation(
                (bridge.hasPattern() ? "bridges.patternRoute." : "bridges.route.")
                        + bridge.direction(),
                getTranslation("bridges.kind." + bridge.kind()),
                bridge.destination(),
                bridge.broker(),
                bridge.remoteDestination());
    }

    private Span badge(BridgeStatus row) {
        Status status =
                switch (row.state()) {
                    case RUNNING -> Status.OK;
                    case STARTING -> Status.INFO;
                    case PAUSED -> Status.NEUTRAL;
                    case STANDBY -> row.problem().isEmpty() ? Status.NEUTRAL : Status.WARNING;
                    case BLOCKED, UNKNOWN, STOPPED -> Status.WARNING;
                    case FAILED -> Status.ERROR;
                };
        return status.badge(getTranslation("bridges.state." + row.state()));
    }

    private static String count(long value) {
        return value < 0 ? Formats.NONE : Formats.number(value);
    }
}
