package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsTransfers;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** The dialogs that retry JMS dead letters. Callers must hold the session lock. */
record RetryDialogs(ConsoleView view) {

    /** Retries the messages of a dead-letter queue. */
    void retryFrom(JmsDestination queue) {
        TextField selector = Inputs.text(view, "selector");
        selector.setHelperText(
                view.getTranslation("jms.transferHelp", queue.depth() - queue.delivering()));
        new Form(view, view.getTranslation("jms.retryTitle", queue.name()))
                .with(selector)
                .open(
                        "button.jms-retry",
                        () -> run(transfers -> transfers.retry(queue.name(), selector.getValue())));
    }

    /** Retries the dead letters that came from a destination. */
    void retryInto(JmsDestination origin) {
        new Form(view, view.getTranslation("jms.retryIntoTitle", origin.name()))
                .with(new Paragraph(view.getTranslation("jms.retryHelp", origin.name())))
                .open(
                        "button.jms-retry",
                        () -> run(transfers -> transfers.retryInto(origin.kind(), origin.name())));
    }

    private void run(Function<JmsTransfers, JmsTransfers.Retried> retry) {
        JmsTransfers transfers = view.operator().feature(JmsManagement.class).transfers();
        AtomicReference<JmsTransfers.Retried> result = new AtomicReference<>();
        view.inBackground(
                () -> result.set(retry.apply(transfers)),
                () -> report(Objects.requireNonNull(result.get())));
    }

    private void report(JmsTransfers.Retried result) {
        String returned = view.getTranslation("jms.retried", result.messages());
        if (result.originDeleted() + result.withoutOrigin() + result.duplicates() == 0) {
            view.showInfo(returned);
            return;
        }
        new Form(view, view.getTranslation("jms.retryIncomplete"))
                .with(
                        new Paragraph(returned),
                        cause("jms.stayed.originDeleted", result.originDeleted()),
                        cause("jms.stayed.withoutOrigin", result.withoutOrigin()),
                        cause("jms.stayed.duplicates", result.duplicates()))
                .show("button.close");
    }

    private Paragraph cause(String key, long count) {
        Paragraph cause = new Paragraph(view.getTranslation(key, count));
        cause.setVisible(count > 0);
        return cause;
    }
}
