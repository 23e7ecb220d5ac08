package io.waystation.spi.console;

import io.waystation.spi.Check;

import java.util.List;

/** An element of a console panel. Its text is displayed literally, not interpreted as markup. */
public sealed interface PanelPart {

    /** A paragraph of text. */
    record Paragraph(String text) implements PanelPart {}

    /**
     * A table of text cells.
     *
     * @param header the column names
     * @param rows the rows, each with one cell per column. A row of any other length causes a
     *     {@link io.waystation.spi.WaystationException}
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
