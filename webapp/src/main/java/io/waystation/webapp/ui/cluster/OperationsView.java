package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.Operations;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.util.List;

/** Lists the cluster's long operations, and cancels them. */
@Route(value = "operations", layout = MainLayout.class)
public final class OperationsView extends LiveView<List<Operation>> {
    private static final long serialVersionUID = 1;

    private final Rows<Operation> rows = new Rows<>(Operation::id);

    public OperationsView() {
        super("operations.title");
        DataGrid<Operation> grid = new DataGrid<>(rows);
        grid.setId("operations");
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.whenEmpty("operations.none");
        size(grid.text("operations.id", Operation::id), 100, 0);
        size(
                grid.rowLink(
                        "operations.name",
                        row -> ErrorMessages.translate(row.title()),
                        OperationsView::page),
                150,
                1);
        size(grid.badge("operations.state", this::badge), 110, 0);
        size(grid.text("operations.step", row -> ErrorMessages.translate(row.step())), 180, 2);
        size(grid.text("audit.who", Operation::user), 100, 0);
        size(grid.text("operations.owner", Operation::owner), 90, 0);
        size(grid.time("operations.started", Operation::startedMs), 110, 0);
        size(grid.time("operations.ended", row -> row.hasEnded() ? row.updatedMs() : 0), 110, 0);
        new RowActions<Operation>(this)
                .add(
                        Operations.CANCEL_OPERATION,
                        "cancel-operation",
                        row -> !row.hasEnded() && !row.owner().isEmpty(),
                        this::cancel)
                .appendTo(grid, rows);
        add(new Paragraph(getTranslation("operations.help")), grid);
    }

    /** Automatic widths would not fit the rows that appear later. */
    private static void size(Grid.Column<Operation> column, int widthPx, int growth) {
        column.setAutoWidth(false).setWidth(widthPx + "px").setFlexGrow(growth);
    }

    private static String page(Operation operation) {
        return switch (operation.type()) {
            case ROLLING_RESTART -> "upgrade";
            case PLUGIN_ROLLOUT -> "plugins";
            case RESTORE, TOPIC_RESTORE -> "restore";
            case DECOMMISSION -> "nodes";
            case REPAIR, GROUP_DELETION -> "broker-groups";
            case CLUSTER_BACKUP, NODE_BACKUP -> "backups";
            case SITE_CHANGE -> "sites";
            case CLUSTER_SECRET_ROTATION, SECRETS_KEY_ROTATION -> "secrets";
            case MIGRATION -> "migration";
        };
    }

    private Span badge(Operation operation) {
        Status colour =
                switch (operation.state()) {
                    case RUNNING -> Status.INFO;
                    case DONE -> Status.OK;
                    case FAILED -> Status.ERROR;
                    case CANCELLED -> Status.NEUTRAL;
                };
        return colour.badge(getTranslation("operations.state." + operation.state()));
    }

    private void cancel(Operation operation) {
        confirm(
                "stop-operation",
                getTranslation("operations.cancel", ErrorMessages.translate(operation.title())),
                getTranslation("operations.cancelHelp"),
                () -> {
                    Operation _ = operator().feature(Operations.class).cancel(operation.id());
                    refresh();
                });
    }

    @Override
    public List<Operation> fetch(Operator operator) {
        return operator.feature(Operations.class).list();
    }

    @Override
    public void show(List<Operation> operations) {
        rows.show(operations);
    }
}
