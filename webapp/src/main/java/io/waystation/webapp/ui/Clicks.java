package io.waystation.webapp.ui;

import com.vaadin.flow.component.ClickEvent;
import com.vaadin.flow.component.ComponentEventListener;
import com.vaadin.flow.component.button.Button;

/**
 * Makes a double-click act once. Its second click is ignored wherever it lands, which may be on a
 * button that the first has just brought up.
 */
public final class Clicks {
    private Clicks() {}

    /** Returns the click listener of a button. */
    public static ComponentEventListener<ClickEvent<Button>> once(Runnable work) {
        return event -> once(event.getClickCount(), work);
    }

    /**
     * Handles a click.
     *
     * @param count the browser's number of consecutive clicks; 0 for the keyboard
     */
    static void once(int count, Runnable work) {
        if (count < 2) {
            work.run();
        }
    }
}
