package io.waystation.webapp.ui;

import com.vaadin.flow.component.grid.ColumnTextAlign;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.data.renderer.LitRenderer;

import io.waystation.management.Action;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A grid's column of buttons, with a menu for the less common ones. The label of a button is the
 * text {@code button.ID}. Callers must hold the session lock.
 *
 * <p>The buttons are plain HTML, because a component column is rebuilt at each refresh, which can
 * lose a click.
 *
 * @param <T> the row type
 */
public final class RowActions<T> {
    private static final int BUTTON_PADDING_PX = 14;
    private static final int MENU_BUTTON_PX = 28;

    private final ConsoleView view;
    private final List<Entry<T>> entries = new ArrayList<>();

    private record Entry<T>(
            int index,
            String id,
            String label,
            boolean isInMenu,
            Predicate<T> applies,
            Consumer<T> work) {}

    public RowActions(ConsoleView view) {
        this.view = view;
    }

    /** Offers a button on every row, if the user may run the action. */
    public RowActions<T> add(Action action, String id, Consumer<T> work) {
        return add(action, id, _ -> true, work);
    }

    /** Offers a button on the rows to which it applies, if the user may run the action. */
    public RowActions<T> add(Action action, String id, Predicate<T> applies, Consumer<T> work) {
        return offer(action, id, false, applies, work);
    }

    /** Offers an item in the menu of every row, if the user may run the action. */
    public RowActions<T> addToMenu(Action action, String id, Consumer<T> work) {
        return addToMenu(action, id, _ -> true, work);
    }

    /** Offers an item in the menu of the rows to which it applies, if the user may run it. */
    public RowActions<T> addToMenu(
            Action action, String id, Predicate<T> applies, Consumer<T> work) {
        return offer(action, id, true, applies, work);
    }

    private RowActions<T> offer(
            Action action, String id, boolean isInMenu, Predicate<T> applies, Consumer<T> work) {
        if (CurrentUser.operatorOrNull() != null && view.operator().may(action)) {
            String label = view.getTranslation("button." + id);
            entries.add(new Entry<>(entries.size(), id, label, isInMenu, applies, work));
        }
        return this;
    }

    /** Appends the column. A button acts on the latest data of its row. */
    public void appendTo(Grid<T> grid, Rows<T> rows) {
        if (entries.isEmpty()) {
            return;
        }
        String more = view.getTranslation("grid.more");
        LitRenderer<T> renderer =
                LitRenderer.<T>of(buttons(false) + menu())
                        .withProperty("row", row -> rows.getId(row).toString())
                        .withProperty("more", row -> hasMenu(row) ? more : "");
        for (Entry<T> entry : entries) {
            renderer.withProperty(
                    "label" + entry.index, row -> entry.applies.test(row) ? entry.label : "");
            renderer.withFunction(
                    "run" + entry.index,
                    (row, clicks) ->
                            Clicks.once(clicks.path(0).asInt(), () -> run(entry, rows, row)));
        }
        Grid.Column<T> column =
                grid.addColumn(renderer)
                        .setFlexGrow(0)
                        .setFrozenToEnd(true)
                        .setTextAlign(ColumnTextAlign.END);
        fit(column, rows);
        rows.whenReplaced(() -> fit(column, rows));
    }

    private void run(Entry<T> entry, Rows<T> rows, T row) {
        rows.find(rows.getId(row).toString())
                .filter(entry.applies)
                .ifPresent(latest -> view.attempt(() -> entry.work.accept(latest)));
    }

    /**
     * Sizes the column for its widest row. The grid measures automatic widths only once, and would
     * clip a button that appears later.
     */
    private void fit(Grid.Column<T> column, Rows<T> rows) {
        int widest = rows.getItems().stream().mapToInt(this::widthPx).max().orElse(0);
        column.setWidth(TextWidth.CELL_PADDING_PX + widest + "px");
    }

    private int widthPx(T row) {
        int width = hasMenu(row) ? MENU_BUTTON_PX : 0;
        for (Entry<T> entry : entries) {
            if (!entry.isInMenu && entry.applies.test(row)) {
                width += BUTTON_PADDING_PX + TextWidth.px(entry.label);
            }
        }
        return width;
    }

    private boolean hasMenu(T row) {
        return entries.stream().anyMatch(entry -> entry.isInMenu && entry.applies.test(row));
    }

    /** Returns the template of the menu, whose behavior is in {@code row-menu.js}. */
    private String menu() {
        return "${item.more ? html`<waystation-row-menu data-row=${item.row}>"
                + "<button class=\"row-more\" title=${item.more} aria-label=${item.more}>"
                + "</button><div popover>"
                + buttons(true)
                + "</div></waystation-row-menu>` : ''}";
    }

    private String buttons(boolean isInMenu) {
        return entries.stream()
                .filter(entry -> entry.isInMenu == isInMenu)
                .map(RowActions::button)
                .collect(Collectors.joining());
    }

    /** Returns the template of one button. Its label is empty on the rows where it is hidden. */
    private static String button(Entry<?> entry) {
        return String.format(
                Locale.ROOT,
                "${item.label%1$d ? html`<button class=\"row-action\" data-action=\"%2$s\""
                        + " data-row=${item.row} @click=${click => run%1$d(click.detail)}>"
                        + "${item.label%1$d}</button>` : ''}",
                entry.index,
                entry.id);
    }
}
