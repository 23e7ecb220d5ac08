package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;

import io.waystation.management.ManagementException;

/** What the service refuses, in the reader's language. */
public final class ErrorMessages {

    private ErrorMessages() {}

    /** Its kind as a sentence, and what exactly it was. */
    public static String text(Component view, ManagementException problem) {
        return view.getTranslation("problem." + problem.reason()) + " " + problem.getMessage();
    }
}
