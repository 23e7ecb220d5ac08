package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.internal.call.RetentionCalls.Removal;
import io.waystation.management.messaging.retention.TopicRemovals;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Rows;

/** Shows which messages have left a topic, and why. Callers must hold the session lock. */
final class RemovalsTable extends Div {
    private static final long serialVersionUID = 1;

    private final Span unknown = new Span();
    private final DataGrid<Removal> grid;
    private final Rows<Removal> rows =
            new Rows<>(each -> String.join(" ", each.brokerGroup(), each.cause(), each.origin()));

    RemovalsTable() {
        grid = new DataGrid<>(rows);
        grid.setId("removals");
        grid.whenEmpty("removals.empty");
        grid.text("removals.cause", each -> getTranslation("removals.cause." + each.cause()));
        grid.text("removals.origin", each -> Formats.orNone(each.origin()));
        grid.number("topics.messages", Removal::messages);
        grid.number("removals.unread", Removal::unread);
        grid.time("removals.first", Removal::firstAtMs);
        grid.time("removals.last", Removal::lastAtMs);
        grid.text("overview.group", Removal::brokerGroup);
        unknown.setId("removals-unknown");
        unknown.setVisible(false);
        add(unknown, grid);
    }

    void show(TopicRemovals.Report report) {
        grid.show(rows, report.removals());
        unknown.setVisible(!report.problems().isEmpty());
        unknown.setText(ErrorMessages.translate(Text.join(". ", report.problems())));
    }
}
