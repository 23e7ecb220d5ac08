package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.router.Route;

import io.waystation.management.auth.OpenSession;
import io.waystation.management.auth.Sessions;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.MainLayout;

import java.time.Instant;

/** Who is signed in to this node. */
@Route(value = "sessions", layout = MainLayout.class)
public final class SessionsView extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Grid<OpenSession> grid = new Grid<>();

    public SessionsView() {
        super("sessions.title");
        grid.setId("sessions");
        grid.addColumn(this::who).setHeader(getTranslation("audit.who"));
        grid.addColumn(OpenSession::from).setHeader(getTranslation("audit.from"));
        grid.addColumn(session -> time(session.sinceMs()))
                .setHeader(getTranslation("sessions.since"));
        grid.addColumn(session -> time(session.usedMs()))
                .setHeader(getTranslation("sessions.used"));
        widen(grid);
        addToBar(button("refresh", this::refresh));
        action(Sessions.END_SESSION, "end-session", this::end);
        add(grid);
    }

    private String who(OpenSession session) {
        return session.isOwn() ? getTranslation("sessions.own", session.who()) : session.who();
    }

    private static String time(long atMs) {
        return Instant.ofEpochMilli(atMs / 1000 * 1000).toString();
    }

    private void end() {
        withChosen(
                grid,
                session ->
                        confirm(
                                getTranslation("sessions.end", session.who()),
                                getTranslation("sessions.endHelp"),
                                () -> {
                                    operator().sessions().end(session);
                                    refresh();
                                }));
    }

    @Override
    public void refresh() {
        grid.setItems(operator().sessions().list());
    }
}
