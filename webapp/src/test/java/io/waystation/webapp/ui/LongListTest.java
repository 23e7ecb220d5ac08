package io.waystation.webapp.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.vaadin.flow.component.grid.Grid;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

final class LongListTest {
    private final Rows<String> rows = new Rows<>(name -> name);
    private final DataGrid<String> grid = new DataGrid<>(rows);
    private final Grid.Column<String> names = grid.addColumn(name -> name).setHeader("Name");

    @BeforeEach
    void configure() {
        LongList.configure(grid, rows);
    }

    @Test
    void theFirstColumnFitsTheWidestNameUpToALimit() {
        rows.show(List.of("orders", "x".repeat(20)));
        assertEquals("162px", names.getWidth());

        rows.show(List.of("orders", "x".repeat(127)));
        assertEquals("502px", names.getWidth());
    }

    @Test
    void aRefreshKeepsTheWidthThatTheUserChose() {
        rows.show(List.of("payments"));
        names.setWidth("300px");

        rows.show(List.of("orders", "payments"));

        assertEquals("300px", names.getWidth());
    }
}
