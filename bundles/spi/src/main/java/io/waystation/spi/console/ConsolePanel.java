package io.waystation.spi.console;

import java.util.List;

/**
 * A plugin's panel in the console, registered as an OSGi service. Panels appear below the node's
 * plugin list, highest {@code service.ranking} first.
 *
 * <p>The title and then the parts are requested whenever the page is opened or refreshed, on a
 * dedicated thread and never concurrently. A call may block, but the page reports a timeout after
 * {@link #ANSWER_MS_MAX} and makes no new call until it returns. An exception is shown in place of
 * the panel and logged. All console users can see a panel, so it must not show secrets.
 */
public interface ConsolePanel {

    /** The timeout for a panel's content, in ms. */
    long ANSWER_MS_MAX = 1_000;

    /** The maximum number of paragraphs, headers and rows. The page reports truncation. */
    int ROWS_MAX = 200;

    /**
     * The maximum number of characters in a panel. Longer content is truncated at a row boundary.
     */
    int CHARACTERS_MAX = 20_000;

    /** Returns a short title. */
    String title();

    /** Returns the current content, from top to bottom. */
    List<PanelPart> parts() throws Exception;
}
