package io.waystation.management.plugin;

import java.util.List;

/**
 * What a plugin shows of itself.
 *
 * @param plugin symbolic name of its bundle
 * @param title empty when there is a problem
 * @param isCut whether the plugin gave more than is shown of a panel
 * @param problem that kept the panel from answering; empty when there is none
 */
public record PluginPanel(
        String plugin, String title, List<Part> parts, boolean isCut, String problem) {

    /** A panel shows them below each other. */
    public sealed interface Part {}

    /** A paragraph. */
    public record Text(String text) implements Part {}

    /**
     * A table.
     *
     * @param rows each with as many texts as the header
     */
    public record Table(List<String> header, List<List<String>> rows) implements Part {}
}
