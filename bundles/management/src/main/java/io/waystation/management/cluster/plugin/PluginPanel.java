package io.waystation.management.cluster.plugin;

import java.util.List;

/**
 * The content of a plugin's console panel.
 *
 * @param plugin the symbolic name of the plugin's bundle
 * @param title the panel's title; empty if reading the panel failed
 * @param isCut whether the content was truncated to the display limits
 * @param problem the reason why the panel could not be read; otherwise empty
 */
public record PluginPanel(
        String plugin,
        String title,
        List<Part> parts,
        boolean isCut,
        io.waystation.spi.text.Text problem) {

    /** A block of a panel's content. Blocks are displayed one below the other. */
    public sealed interface Part {}

    /** A paragraph. */
    public record Text(String text) implements Part {}

    /**
     * A table.
     *
     * @param rows the rows, each with as many cells as the header
     */
    public record Table(List<String> header, List<List<String>> rows) implements Part {}
}
