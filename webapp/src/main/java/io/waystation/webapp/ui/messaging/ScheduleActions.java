package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.grid.Grid;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.JmsBrowser;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsMessage;
import io.waystation.management.messaging.jms.JmsSchedule;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Reads scheduled JMS messages for the message browser, and cancels them. Callers must hold the
 * session lock.
 */
final class ScheduleActions {
    final Button cancelOne;
    final Button cancelAll;
    private final ConsoleView view;
    private final Runnable reload;
    private DestinationKind kind = DestinationKind.QUEUE;
    private String destination = "";
    private String selector = "";

    ScheduleActions(ConsoleView view, Grid<JmsMessage> grid, Runnable reload) {
        this.view = view;
        this.reload = reload;
        cancelOne =
                view.button(
                        "jms-cancel-one", () -> grid.getSelectedItems().forEach(this::confirmOne));
        cancelAll = view.button("jms-cancel-all", this::confirmAll);
        cancelOne.setEnabled(false);
        grid.addSelectionListener(
                event -> cancelOne.setEnabled(event.getFirstSelectedItem().isPresent()));
    }

    static boolean isSource(String name) {
        return Stream.of(Links.SCHEDULED, Links.SCHEDULED_IN_QUEUE, Links.SCHEDULED_IN_TOPIC)
                .anyMatch(name::startsWith);
    }

    /** Follows the browser's search. The buttons are hidden for other sources. */
    void select(String source, String newSelector) {
        kind =
                source.startsWith(Links.SCHEDULED_IN_TOPIC)
                        ? DestinationKind.TOPIC
                        : DestinationKind.QUEUE;
        destination =
                source.startsWith(Links.SCHEDULED) ? "" : source.substring(source.indexOf(':') + 1);
        selector = newSelector;
        cancelOne.setVisible(isSource(source) && view.may(JmsManagement.PURGE_JMS_MESSAGES));
        cancelAll.setVisible(cancelOne.isVisible() && !destination.isEmpty());
    }

    JmsMessage.Page page(String cursor) {
        return schedule().list(kind, destination, selector, cursor, JmsBrowser.PREVIEW_BYTES_MAX);
    }

    private void confirmOne(JmsMessage message) {
        String effect =
                view.getTranslation(
                        destination.isEmpty() ? "jms.cancelOneEffect" : "jms.cancelCopyEffect",
                        Formats.preciseTime(message.dueAtMs()),
                        destination);
        confirm("jms-cancel-one", view.getTranslation("jms.cancelOne"), effect, message.jobId());
    }

    private void confirmAll() {
        String effect =
                view.getTranslation(
                        selector.isBlank() ? "jms.cancelAllEffect" : "jms.cancelMatchesEffect",
                        schedule().preview(kind, destination, "", selector).messages(),
                        selector);
        confirm("jms-cancel-all", view.getTranslation("jms.cancelAll", destination), effect, "");
    }

    private void confirm(String action, String question, String effect, String jobId) {
        JmsSchedule schedule = schedule();
        // The next search may begin while the cancellation runs.
        DestinationKind ofKind = kind;
        String name = destination;
        String matching = selector;
        AtomicLong count = new AtomicLong();
        view.confirm(
                action,
                question,
                DeletedDialog.withPurgeNotice(view, DeletedObject.Kind.JMS_QUEUE, effect),
                () ->
                        view.inBackground(
                                () ->
                                        count.set(
                                                schedule.cancel(
                                                                ofKind, name, jobId, matching,
                                                                false, true)
                                                        .messages()),
                                () -> {
                                    view.showInfo(
                                            view.getTranslation("jms.cancelled", count.get()));
                                    view.attempt(reload);
                                }));
    }

    private JmsSchedule schedule() {
        return view.operator().feature(JmsSchedule.class);
    }
}
