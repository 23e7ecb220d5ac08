package io.waystation.webapp.ui;

import com.vaadin.flow.data.provider.DataChangeEvent;
import com.vaadin.flow.data.provider.ListDataProvider;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A data provider for a grid with live updates. Rows are identified by name, so the selection
 * survives a refresh.
 *
 * @param <T> the row type
 */
public final class Rows<T> extends ListDataProvider<T> {

    private static final long serialVersionUID = 1;

    private final transient Function<T, String> name;

    /**
     * Creates an empty provider.
     *
     * @param name returns a row's unique, stable name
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

    /** Calls the listener after all rows were refreshed, but not after a single one was. */
    void whenReplaced(Runnable listener) {
        addDataProviderListener(event -> {
            if (!(event instanceof DataChangeEvent.DataRefreshEvent<?>)) {
                listener.run();
            }
        });
    }

    /** Returns the latest data of the row with the given name. */
    public Optional<T> find(String rowName) {
        return getItems().stream().filter(row -> name.apply(row).equals(rowName)).findFirst();
    }
}
