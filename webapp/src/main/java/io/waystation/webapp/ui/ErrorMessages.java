package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;

import io.waystation.management.ManagementException;

/** Formats management errors for display. */
public final class ErrorMessages {

    private ErrorMessages() {}

    /**
     * Returns the translated message, or the translated category followed by the English detail.
     */
    public static String text(Component view, ManagementException problem) {
        return problem.text()
                .map(text -> view.getTranslation(text.key(), text.arguments().toArray()))
                .orElseGet(
                        () ->
                                view.getTranslation("problem." + problem.reason())
                                        + " "
                                        + problem.getMessage());
    }
}
