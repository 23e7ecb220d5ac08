package io.waystation.spi.console;

import java.util.List;

/**
 * A plugin's panel in the console, registered as an OSGi service. Panels appear below the node's
 * plugin list, highest {@code service.ranking} first.
 *
 * <p>The console calls {@link #title} and then {@link #parts} whenever the page is opened or
 * refreshed. The calls run on a dedicated thread and never concurrently. A call may block, but the
 * page reports a timeout after {@link #ANSWER_MS_MAX}, and no new call is made until the blocked
 * one returns. An exception is logged and shown in place of the panel. All console users can see a
 * panel, so it must not show secrets.
 */
public interface ConsolePanel {

    /** How long the console waits for a panel's content, in ms. */
    long ANSWER_MS_MAX = 1_000;

    /**
     * The maximum total number of paragraphs, table headers and table rows in a panel. Further
     * content is truncated, and the page says so.
     */
    int ROWS_MAX = 200;

    /**
     * The maximum number of characters in a panel. Longer content is truncated at a row boundary.
     */
    int CHARACTERS_MAX = 20_000;

    /** Returns a short title for the panel. */
    String title();

    /** Returns the panel's current paragraphs and tables, from top to bottom. */
    List<PanelPart> parts() throws Exception;
}
