package io.waystation.webapp.ui.cluster;

import io.waystation.management.cluster.RoleChange;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Rows;

import java.util.List;

/** A grid of a broker group's recent master changes. */
final class RoleChangeGrid extends DataGrid<RoleChange> {

    private static final long serialVersionUID = 1;

    private final Rows<RoleChange> rows = new Rows<>(RoleChange::term);

    RoleChangeGrid() {
        setItems(rows);
        setId("history");
        whenEmpty("history.empty");
        setAllRowsVisible(true);
        addColumn(RoleChangeGrid::at).setHeader(getTranslation("history.at"));
        addColumn(RoleChange::term).setHeader(getTranslation("brokerGroups.term"));
        addColumn(change ->
                        (change.before().isEmpty() ? "" : change.before() + " → ")
                                + orNone(change.master()))
                .setHeader(getTranslation("overview.master"));
        addColumn(change -> getTranslation("history.cause." + change.reason()))
                .setHeader(getTranslation("history.cause"));
        addColumn(change -> change.voters() == 0 ? "–" : change.agreed() + "/" + change.voters())
                .setHeader(getTranslation("history.votes"));
        addColumn(change -> Formats.time(change.noticedAt()))
                .setHeader(getTranslation("history.noticed"));
        quantity("history.withoutService", RoleChange::withoutServiceMs, Formats::duration);
        addColumn(change -> orNone(String.join(", ", change.cutOff())))
                .setHeader(getTranslation("history.cutOff"));
        ConsoleView.autoSizeColumns(this);
    }

    void show(List<RoleChange> changes) {
        rows.show(changes);
    }

    private static String at(RoleChange change) {
        return Formats.time(change.electedAt().isEmpty() ? change.servedAt() : change.electedAt());
    }

    private static String orNone(String text) {
        return text.isEmpty() ? "–" : text;
    }
}
