package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.tabs.TabSheet;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.value.ValueChangeMode;

import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A field that filters every {@link DataGrid} of a page or dialog. Callers must hold the session
 * lock.
 */
public final class RowFilter extends TextField {
    private static final long serialVersionUID = 1;

    /**
     * Creates a filter that applies to the grids within {@code scope} each time its text changes.
     */
    public RowFilter(String id, Component scope) {
        setId(id);
        addClassName("row-filter");
        setPlaceholder(getTranslation("filter.rows"));
        setAriaLabel(getTranslation("filter.rows"));
        setPrefixComponent(VaadinIcon.SEARCH.create());
        setClearButtonVisible(true);
        setValueChangeMode(ValueChangeMode.LAZY);
        addValueChangeListener(
                event -> grids(scope).forEach(grid -> grid.filter(event.getValue())));
    }

    static boolean hasGrids(Component scope) {
        return grids(scope).findAny().isPresent();
    }

    static Stream<DataGrid<?>> grids(Component parent) {
        if (parent instanceof TabSheet tabs) {
            // Visit each tab explicitly, because its content is not a child component until the tab
            // is shown.
            return IntStream.range(0, tabs.getTabCount())
                    .mapToObj(index -> tabs.getComponent(tabs.getTabAt(index)))
                    .flatMap(RowFilter::grids);
        }
        return parent instanceof DataGrid<?> grid
                ? Stream.of(grid)
                : parent.getChildren().flatMap(RowFilter::grids);
    }
}
