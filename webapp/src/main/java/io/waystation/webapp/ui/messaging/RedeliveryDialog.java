package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.UnorderedList;

import io.waystation.internal.call.DeadLetterCalls;
import io.waystation.management.messaging.browse.DeadLetterSelection;
import io.waystation.management.messaging.browse.DeadLetters;
import io.waystation.management.messaging.browse.Redelivery;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Status;

/** Previews a redelivery of dead letters, and runs it. Callers must hold the session lock. */
public final class RedeliveryDialog {

    private RedeliveryDialog() {}

    /**
     * Opens the preview, or says that there is nothing to redeliver. If every selected dead letter
     * is processed, it offers to deliver them again.
     */
    public static void open(ConsoleView view, String group, DeadLetterSelection selection) {
        DeadLetters deadLetters = view.operator().feature(DeadLetters.class);
        Redelivery preview = deadLetters.preview(group, selection);
        if (preview.selected() == 0) {
            view.showInfo(view.getTranslation("redelivery.nothing", group));
            return;
        }
        long count = preview.selected() - (selection.again() ? 0 : preview.repeated());
        if (count == 0) {
            open(view, group, selection.withAgain(true));
            return;
        }
        Form form =
                new Form(view, view.getTranslation("redelivery.title", count, group))
                        .wide()
                        .with(describe(view, preview, selection, count));
        if (preview.obstacle().isEmpty()) {
            form.open(
                    selection.again() ? "button.redeliver-again" : "button.redeliver",
                    () ->
                            new ResendDialog(ResendDialog.Kind.REDELIVERY, count)
                                    .run(
                                            view,
                                            progress ->
                                                    deadLetters.redeliver(
                                                            group, selection, progress)));
        } else {
            form.show("button.close");
        }
    }

    private static Div describe(
            ConsoleView view, Redelivery preview, DeadLetterSelection selection, long count) {
        Div content = new Div();
        content.setId("redelivery-preview");
        if (!preview.obstacle().isEmpty()) {
            Paragraph problem = new Paragraph(ErrorMessages.translate(preview.obstacle()));
            problem.addClassName("problem");
            content.add(problem);
            return content;
        }
        UnorderedList outcomes = new UnorderedList();
        for (DeadLetterCalls.Outcome outcome : preview.outcomes()) {
            outcomes.add(
                    new ListItem(
                            view.getTranslation(
                                    "redelivery.route." + outcome.route(),
                                    outcome.messages(),
                                    outcome.topic())));
        }
        content.add(new Paragraph(view.getTranslation("redelivery.help")), outcomes);
        if (preview.examined() < count) {
            content.add(
                    new Paragraph(view.getTranslation("redelivery.partial", preview.examined())));
        }
        if (preview.repeated() > 0) {
            content.add(
                    new Paragraph(
                            Status.WARNING.badge(
                                    view.getTranslation(
                                            selection.again()
                                                    ? "redelivery.repeated"
                                                    : "redelivery.leftOut",
                                            preview.repeated()))));
        }
        content.add(new Paragraph(view.getTranslation("redelivery.marks")));
        return content;
    }
}
