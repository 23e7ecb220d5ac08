package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.grid.Grid;

import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Rows;

import java.util.function.Function;

/**
 * A grid of JMS objects with live rows. Callers must hold the session lock.
 *
 * @param <T> the row type
 */
abstract class JmsTable<T> {

    final ConsoleView view;
    final Rows<T> rows;
    final DataGrid<T> grid;

    JmsTable(ConsoleView view, String id, Function<T, String> rowName) {
        this.view = view;
        rows = new Rows<>(rowName);
        grid = new DataGrid<>(rows);
        grid.setId(id);
        grid.setSelectionMode(Grid.SelectionMode.NONE);
    }

    /** Asks for confirmation, then makes a change and refreshes the view. */
    final void confirm(String action, String question, String consequence, Runnable change) {
        view.confirm(
                action,
                question,
                consequence,
                () -> {
                    change.run();
                    view.refresh();
                });
    }
}
