package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.function.ValueProvider;

import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.JmsBrowser;
import io.waystation.management.messaging.jms.JmsMessage;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The message browser's results for a JMS source. Callers must hold the session lock. */
final class JmsResults {
    final Div results = new Div();
    final Div pager = new Div();

    private final ConsoleView view;
    private final Grid<JmsMessage> grid = new Grid<>();
    private final MessagePane pane = new MessagePane();
    private final Span status = new Span();
    private final ScheduleActions schedule;
    private final Grid.Column<JmsMessage> state;
    private final Grid.Column<JmsMessage> due;
    private final Grid.Column<JmsMessage> sent;
    private final Button previous;
    private final Button next;

    /** The cursors of the pages up to the one that is shown, and of the next one. */
    private final List<String> cursors = new ArrayList<>();

    private Function<String, JmsMessage.Page> source = _ -> new JmsMessage.Page(List.of(), "");

    JmsResults(ConsoleView view) {
        this.view = view;
        previous = view.button("previous-page", () -> show(cursors.size() - 3));
        next = view.button("next-page", () -> show(cursors.size() - 1));
        grid.setId("messages");
        grid.setEmptyStateText(view.getTranslation("messages.none"));
        sent =
                column("jms.sentAt", message -> Formats.preciseTime(message.timestampMs()))
                        .setWidth("11.5rem")
                        .setFlexGrow(0);
        due =
                column("scheduled.due", message -> Formats.preciseTime(message.dueAtMs()))
                        .setWidth("11.5rem")
                        .setFlexGrow(0);
        column("jms.destination", JmsMessage::destination);
        state =
                column(
                                "jms.messageState",
                                message ->
                                        view.getTranslation("jms.messageState." + message.state()))
                        .setWidth("7rem")
                        .setFlexGrow(0);
        column(
                        "messages.body",
                        message ->
                                message.isBodyWithheld()
                                        ? view.getTranslation("roles.bodyWithheld")
                                        : ConsoleView.abbreviate(message.preview()))
                .setFlexGrow(3)
                .setPartNameGenerator(_ -> "code");
        grid.addSelectionListener(event ->
                event.getFirstSelectedItem()
                        .ifPresentOrElse(pane::show, () -> pane.setVisible(false)));
        results.add(grid, pane);
        results.addClassName("results");
        status.setId("page-status");
        schedule = new ScheduleActions(view, grid, () -> show(cursors.size() - 2));
        pager.add(status, schedule.cancelOne, schedule.cancelAll, previous, next);
        pager.addClassName("pager");
    }

    /** Returns whether a name is one of those that {@link Links} builds for JMS. */
    static boolean isSource(String name) {
        return ScheduleActions.isSource(name)
                || Stream.of(Links.JMS_SOURCE, Links.DEAD_FROM_QUEUE, Links.DEAD_FROM_TOPIC)
                        .anyMatch(name::startsWith);
    }

    private Grid.Column<JmsMessage> column(
            String headerKey, ValueProvider<JmsMessage, String> value) {
        return grid.addColumn(value).setHeader(view.getTranslation(headerKey)).setResizable(true);
    }

    /** Shows the first page of a source. The selector does not apply to dead letters. */
    void search(String name, String selector) {
        boolean isSchedule = ScheduleActions.isSource(name);
        schedule.select(name, selector);
        source = isSchedule ? schedule::page : browse(name, selector);
        due.setVisible(isSchedule);
        Stream.of(sent, state).forEach(column -> column.setVisible(!isSchedule));
        cursors.clear();
        cursors.add("");
        grid.setItems(List.of());
        status.setText("");
        Stream.of(previous, next).forEach(button -> button.setEnabled(false));
        show(0);
    }

    private Function<String, JmsMessage.Page> browse(String name, String selector) {
        JmsBrowser browser = view.operator().feature(JmsBrowser.class);
        String destination = name.substring(name.indexOf(':') + 1);
        DestinationKind kind =
                name.startsWith(Links.DEAD_FROM_TOPIC)
                        ? DestinationKind.TOPIC
                        : DestinationKind.QUEUE;
        return cursor ->
                name.startsWith(Links.JMS_SOURCE)
                        ? browser.browse(
                                destination, selector, cursor, JmsBrowser.PREVIEW_BYTES_MAX)
                        : browser.deadLetters(
                                destination, kind, cursor, JmsBrowser.PREVIEW_BYTES_MAX);
    }

    private void show(int index) {
        JmsMessage.Page page = source.apply(cursors.get(index));
        cursors.subList(index + 1, cursors.size()).clear();
        cursors.add(page.next());
        grid.setItems(page.messages());
        page.messages().stream().findFirst().ifPresent(grid::select);
        previous.setEnabled(index > 0);
        next.setEnabled(!page.next().isEmpty());
        status.setText(view.getTranslation("jms.page", index + 1, page.messages().size()));
    }
}
