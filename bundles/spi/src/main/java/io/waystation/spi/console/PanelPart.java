package io.waystation.spi.console;

import io.waystation.spi.Check;

import java.util.List;

/** An element of a panel. Text is shown literally. */
public sealed interface PanelPart {

    /** A paragraph of text. */
    record Paragraph(String text) implements PanelPart {}

    /**
     * A table.
     *
     * @param header names of the columns
     * @param rows with a text for each column; a row of another length is refused with an {@link
     *     io.waystation.spi.WaystationException}
     */
    record Table(List<String> header, List<List<String>> rows) implements PanelPart {

        public Table {
            header = List.copyOf(header);
            rows = rows.stream().map(List::copyOf).toList();
            for (List<String> row : rows) {
                Check.input(
                        row.size() == header.size(),
                        "A row has %s cells in a table of %s columns",
                        row.size(),
                        header.size());
            }
        }
    }
}
