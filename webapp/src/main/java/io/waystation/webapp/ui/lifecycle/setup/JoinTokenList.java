package io.waystation.webapp.ui.lifecycle.setup;

import com.vaadin.flow.component.html.Div;

import io.waystation.management.lifecycle.setup.JoinTokens;
import io.waystation.management.lifecycle.setup.JoinTokens.Summary;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

import java.util.List;

/** Lists the valid join tokens, and revokes them. It is hidden while there is none. */
final class JoinTokenList extends Div {
    private static final long serialVersionUID = 1;

    private final ConsoleView view;
    private final Rows<Summary> rows = new Rows<>(Summary::id);

    JoinTokenList(ConsoleView view) {
        this.view = view;
        DataGrid<Summary> grid = new DataGrid<>(rows);
        grid.setId("join-tokens");
        grid.setAllRowsVisible(true);
        grid.text("operations.id", Summary::id);
        grid.text("joinTokens.createdBy", Summary::createdBy);
        grid.time("joinTokens.created", Summary::createdMs);
        grid.time("joinTokens.expires", Summary::expiresMs);
        grid.text("joinTokens.lastUsedBy", Summary::lastUsedBy);
        new RowActions<Summary>(view)
                .add(JoinTokens.REVOKE_JOIN_TOKEN, "revoke-join-token", _ -> true, this::revoke)
                .appendTo(grid, rows);
        setWidthFull();
        add(new Panel(getTranslation("joinTokens.title"), grid));
    }

    void show(List<Summary> tokens) {
        setVisible(!tokens.isEmpty());
        rows.show(tokens);
    }

    private void revoke(Summary token) {
        view.confirm(
                "revoke-token",
                getTranslation("joinTokens.revoke", token.id()),
                getTranslation("joinTokens.revokeHelp"),
                () -> {
                    view.operator().feature(JoinTokens.class).revoke(token.id());
                    view.refresh();
                });
    }
}
