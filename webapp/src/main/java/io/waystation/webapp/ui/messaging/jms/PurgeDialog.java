package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsTransfers;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

import java.util.concurrent.atomic.AtomicLong;

/** Asks what to purge, and has the count confirmed. Callers must hold the session lock. */
record PurgeDialog(ConsoleView view, JmsDestination destination) {

    void open() {
        TextField selector = Inputs.text(view, "selector");
        selector.setHelperText(
                view.getTranslation(
                        "jms.transferHelp", destination.depth() - destination.delivering()));
        Checkbox permanent = DeletedDialog.permanentChoice(view);
        permanent.setValue(destination.temporary());
        permanent.setEnabled(!destination.temporary());
        Form form = new Form(view, view.getTranslation("jms.purge", destination.name()));
        form.with(selector, permanent)
                .open(
                        "button.jms-preview-purge",
                        () -> confirm(form, selector.getValue(), permanent.getValue()));
    }

    private void confirm(Form form, String selector, boolean isPermanent) {
        JmsTransfers transfers = view.operator().feature(JmsManagement.class).transfers();
        var selection =
                new JmsTransfers.Selection(
                        destination.kind(), destination.name(), selector, destination.temporary());
        String effect =
                view.getTranslation(
                        selector.isBlank() ? "jms.purgeAll" : "jms.purgeMatches",
                        transfers.previewPurge(selection),
                        selector);
        DeletedObject.Kind kind =
                destination.kind() == DestinationKind.QUEUE
                        ? DeletedObject.Kind.JMS_QUEUE
                        : DeletedObject.Kind.JMS_TOPIC;
        AtomicLong count = new AtomicLong();
        form.ask(
                "jms-purge",
                view.getTranslation("jms.purge", destination.name()),
                isPermanent
                        ? view.getTranslation("undelete.never", effect)
                        : DeletedDialog.withPurgeNotice(view, kind, effect),
                () ->
                        view.inBackground(
                                () -> count.set(transfers.purge(selection, isPermanent, true)),
                                () ->
                                        view.showInfo(
                                                view.getTranslation(
                                                        "jms.transferred", count.get()))));
    }
}
