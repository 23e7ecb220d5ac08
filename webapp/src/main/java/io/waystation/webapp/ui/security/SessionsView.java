package io.waystation.webapp.ui.security;

import com.vaadin.flow.router.Route;

import io.waystation.management.core.auth.OpenSession;
import io.waystation.management.core.auth.Sessions;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

/** Lists and ends the console sessions on this node. */
@Route(value = "sessions", layout = MainLayout.class)
public final class SessionsView extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Rows<OpenSession> rows = new Rows<>(OpenSession::id);
    private final DataGrid<OpenSession> grid = new DataGrid<>(rows);

    public SessionsView() {
        super("sessions.title");
        grid.setId("sessions");
        grid.addColumn(this::who).setHeader(getTranslation("audit.who"));
        grid.addColumn(OpenSession::from).setHeader(getTranslation("audit.from"));
        grid.addColumn(session -> Formats.time(session.sinceMs()))
                .setHeader(getTranslation("sessions.since"));
        grid.addColumn(session -> Formats.time(session.usedMs()))
                .setHeader(getTranslation("sessions.used"));
        autoSizeColumns(grid);
        addToBar(button("refresh", this::refresh));
        new RowActions<OpenSession>(this)
                .add(Sessions.END_SESSION, "end-session", this::end)
                .appendTo(grid, rows);
        add(grid);
    }

    private String who(OpenSession session) {
        return session.isOwn() ? getTranslation("sessions.own", session.who()) : session.who();
    }

    private void end(OpenSession session) {
        confirm(
                "end-session",
                getTranslation("sessions.end", session.who()),
                getTranslation("sessions.endHelp"),
                () -> {
                    operator().feature(Sessions.class).end(session);
                    refresh();
                });
    }

    @Override
    public void refresh() {
        rows.show(operator().feature(Sessions.class).list());
    }
}
