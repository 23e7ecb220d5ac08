package io.waystation.webapp.ui;

import com.vaadin.flow.component.grid.Grid;

import java.util.List;

/**
 * Makes a grid that fills its page open faster. The browser lays all cells out again to measure
 * automatic widths, so they are estimated instead. Callers must hold the session lock.
 */
public final class LongList {
    /** About one screen. The browser requests further rows after it has shown these. */
    private static final int PAGE_ROWS = 30;

    private static final int SORT_INDICATOR_PX = 16;

    /** Enough for a count of ten digits. */
    private static final int FIGURE_PX = 90;

    /** One very long name must not push the figures of all rows off the screen. */
    private static final int NAME_PX_MAX = 480;

    private int namePx;

    private LongList() {}

    /** Configures a grid whose first column has the names of the rows, and the others figures. */
    public static <T> void configure(DataGrid<T> grid, Rows<T> rows) {
        grid.setPageSize(PAGE_ROWS);
        List<Grid.Column<T>> columns = grid.getColumns();
        columns.forEach(column -> size(column, FIGURE_PX));
        LongList list = new LongList();
        rows.whenReplaced(() -> list.fitNames(columns.getFirst(), widestNamePx(rows)));
    }

    /** Leaves a width that the user has chosen, unless the widest name has changed. */
    private void fitNames(Grid.Column<?> column, int widestPx) {
        if (widestPx != namePx) {
            namePx = widestPx;
            size(column, Math.min(widestPx, NAME_PX_MAX));
        }
    }

    private static <T> int widestNamePx(Rows<T> rows) {
        return rows.getItems().stream()
                .mapToInt(row -> TextWidth.px(rows.getId(row).toString()))
                .max()
                .orElse(0);
    }

    private static void size(Grid.Column<?> column, int contentPx) {
        int headerPx = TextWidth.px(column.getHeaderText()) + SORT_INDICATOR_PX;
        column.setAutoWidth(false)
                .setWidth(TextWidth.CELL_PADDING_PX + Math.max(headerPx, contentPx) + "px");
    }
}
