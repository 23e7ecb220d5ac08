package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.cluster.plugin.PluginPanel;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;

import java.util.List;

/**
 * Displays the status panels that plugins provide. All content is rendered as text, never as HTML.
 */
final class PluginPanels extends Div {

    private static final long serialVersionUID = 1;

    PluginPanels() {
        setId("panels");
        setWidthFull();
    }

    void show(List<PluginPanel> panels) {
        removeAll();
        panels.forEach(this::add);
    }

    private void add(PluginPanel panel) {
        if (!panel.problem().isEmpty()) {
            add(
                    new H3(panel.plugin()),
                    new Paragraph(
                            getTranslation(
                                    "plugins.panelProblem",
                                    ConsoleView.abbreviate(
                                            ErrorMessages.translate(panel.problem())))));
            return;
        }
        add(new H3(ConsoleView.abbreviate(panel.title()) + " – " + panel.plugin()));
        panel.parts().forEach(part -> add(component(part)));
        if (panel.isCut()) {
            add(new Paragraph(getTranslation("plugins.panelCut")));
        }
    }

    private static Component component(PluginPanel.Part part) {
        return switch (part) {
            case PluginPanel.Text(String text) -> new Paragraph(text);
            case PluginPanel.Table table -> grid(table);
        };
    }

    private static Grid<List<String>> grid(PluginPanel.Table table) {
        Grid<List<String>> grid = new DataGrid<>();
        for (int i = 0; i < table.header().size(); i++) {
            int column = i;
            grid.addColumn(row -> row.get(column)).setHeader(table.header().get(column));
        }
        ConsoleView.autoSizeColumns(grid);
        grid.setAllRowsVisible(true);
        grid.setItems(table.rows());
        return grid;
    }
}
