package io.waystation.webapp.ui;

import com.vaadin.flow.component.grid.ColumnTextAlign;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.grid.dataview.GridListDataView;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.data.provider.ListDataProvider;
import com.vaadin.flow.data.renderer.LitRenderer;
import com.vaadin.flow.function.ValueProvider;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * An in-memory grid whose rows can be sorted by column value and filtered by cell text. Each page
 * or form adds one {@link RowFilter} for all of its grids. Column headers are given as translation
 * keys.
 *
 * @param <T> the row type
 */
public class DataGrid<T> extends Grid<T> {
    private static final long serialVersionUID = 1;
    private static final int ROWS_UNSCROLLED_MAX = 6;

    private final transient List<ValueProvider<T, ?>> searched = new ArrayList<>();
    private transient List<String> words = List.of();
    private String emptyKey = "grid.empty";
    private boolean isUnknown;

    public DataGrid() {
        this(new ListDataProvider<>(List.of()));
    }

    @SuppressWarnings("this-escape")
    public DataGrid(ListDataProvider<T> rows) {
        setItems(rows);
    }

    @Override
    public final GridListDataView<T> setItems(ListDataProvider<T> rows) {
        GridListDataView<T> view = super.setItems(rows);
        applyFilter();
        return view;
    }

    @Override
    public final Column<T> addColumn(ValueProvider<T, ?> value) {
        searched.add(value);
        return super.addColumn(value).setComparator(naturalOrder(value)).setResizable(true);
    }

    /**
     * Returns a comparator that orders rows by the text of a value, comparing embedded numbers
     * numerically.
     */
    public static <T> Comparator<T> naturalOrder(ValueProvider<T, ?> value) {
        return Comparator.comparing(row -> String.valueOf(value.apply(row)), NaturalOrder::compare);
    }

    public final Column<T> text(String headerKey, ValueProvider<T, String> value) {
        return titled(addColumn(row -> Formats.orNone(value.apply(row))), headerKey);
    }

    public final Column<T> number(String headerKey, ValueProvider<T, Long> value) {
        return quantity(headerKey, value, Formats::number);
    }

    /** Adds a column of totals, each of which is a lower bound unless it is complete. */
    public final Column<T> total(
            String headerKey, ValueProvider<T, Long> value, Predicate<T> isComplete) {
        return titled(
                        super.addColumn(
                                row -> Formats.total(value.apply(row), isComplete.test(row))),
                        headerKey)
                .setComparator(value)
                .setTextAlign(ColumnTextAlign.END);
    }

    /** Adds a right-aligned column that sorts by value, not by the formatted text. */
    public final <V extends Comparable<V>> Column<T> quantity(
            String headerKey, ValueProvider<T, V> value, Function<V, String> format) {
        return titled(super.addColumn(row -> format.apply(value.apply(row))), headerKey)
                .setComparator(value)
                .setTextAlign(ColumnTextAlign.END);
    }

    public final Column<T> time(String headerKey, ValueProvider<T, Long> epochMs) {
        return text(headerKey, row -> Formats.time(epochMs.apply(row))).setComparator(epochMs);
    }

    /** Adds a column of names, each linked to the URL that {@code target} returns for it. */
    public final Column<T> link(
            String headerKey, ValueProvider<T, String> name, UnaryOperator<String> target) {
        return rowLink(headerKey, name, row -> target.apply(name.apply(row)));
    }

    /** Adds a column of names, each linked to its row's URL unless that is empty. */
    public final Column<T> rowLink(
            String headerKey, ValueProvider<T, String> name, ValueProvider<T, String> url) {
        searched.add(name);
        LitRenderer<T> link =
                LitRenderer.<T>of(
                                "${item.url ? html`<a href=${item.url}>${item.name}</a>` :"
                                        + " item.name}")
                        .withProperty("name", name)
                        .withProperty("url", url);
        return titled(addColumn(link), headerKey).setComparator(naturalOrder(name));
    }

    /** Adds a column of {@link Status} badges. */
    public final Column<T> badge(String headerKey, ValueProvider<T, Span> badge) {
        ValueProvider<T, String> text = row -> badge.apply(row).getText();
        searched.add(text);
        return titled(addComponentColumn(badge), headerKey).setComparator(text);
    }

    private Column<T> titled(Column<T> column, String headerKey) {
        return column.setHeader(getTranslation(headerKey)).setAutoWidth(true).setResizable(true);
    }

    /** Shows a short list at its own height, and scrolls a longer one. */
    public final void show(Rows<T> provider, List<T> rows) {
        setAllRowsVisible(rows.size() <= ROWS_UNSCROLLED_MAX);
        provider.show(rows);
    }

    /** Sets the text shown when the grid has no rows. */
    public final void whenEmpty(String textKey) {
        emptyKey = textKey;
        applyFilter();
    }

    /**
     * Sets whether the grid may lack rows, so that having none does not mean that there are none.
     */
    final void setUnknown(boolean mayLackRows) {
        isUnknown = mayLackRows;
        applyFilter();
    }

    /** Shows only the rows that contain every word of the text, ignoring case. */
    final void filter(String text) {
        words =
                text.isBlank()
                        ? List.of()
                        : List.of(text.strip().toLowerCase(Locale.ROOT).split("\\s+"));
        applyFilter();
    }

    private void applyFilter() {
        getListDataView().setFilter(this::matches);
        String key = words.isEmpty() ? emptyKey : "grid.noMatch";
        setEmptyStateText(getTranslation(isUnknown ? "grid.unknown" : key));
    }

    private boolean matches(T row) {
        return words.stream()
                .allMatch(word ->
                        searched.stream()
                                .map(column -> String.valueOf(column.apply(row)))
                                .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(word)));
    }
}
