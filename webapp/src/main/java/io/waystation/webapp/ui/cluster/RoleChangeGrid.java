package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.grid.Grid;

import io.waystation.management.cluster.RoleChange;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Rows;

import java.util.List;
import java.util.Locale;

/** The last changes of a broker group's master. */
final class RoleChangeGrid extends Grid<RoleChange> {

    private static final long serialVersionUID = 1;

    private static final double MS_PER_S = 1_000;

    private final Rows<RoleChange> rows = new Rows<>(RoleChange::term);

    RoleChangeGrid() {
        setItems(rows);
        setId("history");
        setAllRowsVisible(true);
        addColumn(RoleChangeGrid::at).setHeader(getTranslation("history.at"));
        addColumn(RoleChange::term).setHeader(getTranslation("brokerGroups.term"));
        addColumn(change -> orNone(change.before()) + " → " + orNone(change.master()))
                .setHeader(getTranslation("overview.master"));
        addColumn(change -> getTranslation("history.cause." + change.cause()))
                .setHeader(getTranslation("history.cause"));
        addColumn(change -> change.voters() == 0 ? "–" : change.agreed() + "/" + change.voters())
                .setHeader(getTranslation("history.votes"));
        addColumn(change -> orNone(change.noticedAt()))
                .setHeader(getTranslation("history.noticed"));
        addColumn(change -> seconds(change.withoutServiceMs()))
                .setHeader(getTranslation("history.withoutService"));
        addColumn(change -> orNone(String.join(", ", change.cutOff())))
                .setHeader(getTranslation("history.cutOff"));
        ConsoleView.widen(this);
    }

    void show(List<RoleChange> changes) {
        rows.show(changes);
        setVisible(!changes.isEmpty());
    }

    private static String at(RoleChange change) {
        return orNone(change.electedAt().isEmpty() ? change.servedAt() : change.electedAt());
    }

    private static String seconds(long ms) {
        return ms < 0 ? "–" : String.format(Locale.ROOT, "%.1f s", ms / MS_PER_S);
    }

    private static String orNone(String text) {
        return text.isEmpty() ? "–" : text;
    }
}
