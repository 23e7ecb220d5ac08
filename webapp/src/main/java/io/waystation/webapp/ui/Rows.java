package io.waystation.webapp.ui;

import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.data.provider.ListDataProvider;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The lines of a grid that change under the reader's eyes: one that is chosen stays chosen.
 *
 * @param <T> a line
 */
public final class Rows<T> extends ListDataProvider<T> {

    private static final long serialVersionUID = 1;

    private final transient Function<T, String> name;

    /**
     * @param name by which a line is known again
     */
    public Rows(Function<T, String> name) {
        super(new ArrayList<>());
        this.name = name;
    }

    @Override
    public Object getId(T row) {
        return name.apply(row);
    }

    public void show(List<T> rows) {
        getItems().clear();
        getItems().addAll(rows);
        refreshAll();
    }

    /** The line that is chosen in a grid, as it is now. */
    public Optional<T> chosenIn(Grid<T> grid) {
        return grid.asSingleSelect().getOptionalValue().flatMap(row -> find(name.apply(row)));
    }

    /** As it is now. */
    public Optional<T> find(String rowName) {
        return getItems().stream().filter(row -> name.apply(row).equals(rowName)).findFirst();
    }
}
