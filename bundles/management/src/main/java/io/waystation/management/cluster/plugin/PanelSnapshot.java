package io.waystation.management.cluster.plugin;

import io.waystation.management.cluster.plugin.PluginPanel.Part;
import io.waystation.management.cluster.plugin.PluginPanel.Table;
import io.waystation.spi.console.ConsolePanel;
import io.waystation.spi.console.PanelPart;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A copy of a plugin panel's content, truncated at a row boundary to the display limits. Not
 * thread-safe.
 */
final class PanelSnapshot {

    private final List<Part> parts = new ArrayList<>();
    private long rowsLeft = ConsolePanel.ROWS_MAX;
    private long charactersLeft = ConsolePanel.CHARACTERS_MAX;

    private PanelSnapshot() {}

    /** Reads the panel's title and parts from the plugin. */
    static PluginPanel of(String plugin, ConsolePanel panel) throws Exception {
        String title = Objects.requireNonNull(panel.title(), "title");
        PanelSnapshot copy = new PanelSnapshot();
        for (PanelPart part : panel.parts()) {
            copy.add(part);
            if (copy.isFull()) {
                break;
            }
        }
        return new PluginPanel(plugin, title, List.copyOf(copy.parts), copy.isFull(), Text.EMPTY);
    }

    private void add(PanelPart part) {
        switch (part) {
            case PanelPart.Paragraph(String text) -> {
                if (fits(List.of(text))) {
                    parts.add(new PluginPanel.Text(text));
                }
            }
            case PanelPart.Table(List<String> header, List<List<String>> rows) -> {
                if (fits(header)) {
                    parts.add(new Table(header, rows.stream().takeWhile(this::fits).toList()));
                }
            }
        }
    }

    /**
     * Counts a row against the row and character limits, and returns whether it fits. Once one row
     * does not fit, no later row does.
     */
    private boolean fits(List<String> row) {
        rowsLeft--;
        // Count an empty cell as one character, so that the limit also covers a row with very many
        // empty cells.
        row.forEach(text -> charactersLeft -= Math.max(1, text.length()));
        return !isFull();
    }

    private boolean isFull() {
        return rowsLeft < 0 || charactersLeft < 0;
    }
}
