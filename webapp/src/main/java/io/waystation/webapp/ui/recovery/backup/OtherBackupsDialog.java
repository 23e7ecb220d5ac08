package io.waystation.webapp.ui.recovery.backup;

import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.recovery.backup.cluster.ClusterBackups;
import io.waystation.management.recovery.backup.repository.StoredSeries;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

/** Lists and deletes the backups in the schedule's target that this cluster never prunes. */
final class OtherBackupsDialog {
    private final ConsoleView view;
    private final ClusterBackups backups;
    private final Rows<StoredSeries> rows = new Rows<>(StoredSeries::name);

    private OtherBackupsDialog(ConsoleView view) {
        this.view = view;
        backups = view.operator().feature(ClusterBackups.class);
    }

    static void open(ConsoleView view) {
        new OtherBackupsDialog(view).show();
    }

    private void show() {
        rows.show(backups.otherSeries());
        DataGrid<StoredSeries> grid = new DataGrid<>(rows);
        grid.setId("other-series");
        grid.setAllRowsVisible(true);
        grid.whenEmpty("otherBackups.empty");
        grid.text("otherBackups.series", StoredSeries::name);
        grid.number("otherBackups.count", series -> (long) series.backups());
        grid.text("clusterBackups.newest", StoredSeries::newest);
        ConsoleView.autoSizeColumns(grid);
        new RowActions<StoredSeries>(view)
                .add(ClusterBackups.DELETE_BACKUPS, "delete-series", this::confirmDeletion)
                .appendTo(grid, rows);
        new Form(view, view.getTranslation("button.other-backups"))
                .extraWide()
                .with(new Paragraph(view.getTranslation("otherBackups.help")), grid)
                .show("button.close");
    }

    private void confirmDeletion(StoredSeries series) {
        view.confirm(
                "delete-series",
                view.getTranslation("otherBackups.delete", series.name()),
                view.getTranslation("otherBackups.delete.consequence"),
                () ->
                        view.inBackground(
                                () -> backups.deleteSeries(series.name()), this::showDeleted));
    }

    private void showDeleted() {
        view.showInfo(view.getTranslation("otherBackups.deleted"));
        rows.show(backups.otherSeries());
    }
}
