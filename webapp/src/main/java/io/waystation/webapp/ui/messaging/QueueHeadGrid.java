package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.QueueHeads;
import io.waystation.management.messaging.QueueHeads.QueueHead;
import io.waystation.management.messaging.browse.MessageBrowser;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

import java.util.List;

/**
 * The next message and the consumer of a group's lagging queues, with the dialogs that unblock one.
 */
final class QueueHeadGrid extends DataGrid<QueueHead> {
    private static final long serialVersionUID = 1;
    private static final int ROWS_WITHOUT_SCROLLING = 5;

    private final Rows<QueueHead> rows = new Rows<>(head -> head.topic() + " " + queue(head));
    private final ConsoleView view;
    private String group = "";

    QueueHeadGrid(ConsoleView view) {
        this.view = view;
        setId("heads");
        setItems(rows);
        whenEmpty("heads.none");
        link("topics.name", QueueHead::topic, Links::topic);
        text("groups.queue", QueueHeadGrid::queue);
        number("messages.offset", QueueHead::offset);
        time("messages.stored", QueueHead::storedAtMs);
        text("heads.consumer", QueueHeadGrid::consumer).setFlexGrow(3);
        new RowActions<QueueHead>(view)
                .add(
                        Messages.SEE_MESSAGES,
                        "show-head",
                        head ->
                                form("heads.message", head)
                                        .with(message(head))
                                        .show("button.close"))
                .add(QueueHeads.SKIP_MESSAGE, "skip-head", this::skip)
                .add(QueueHeads.RELEASE_MESSAGES, "release-head", this::release)
                .appendTo(this, rows);
    }

    void show(String consumerGroup, List<QueueHead> heads) {
        group = consumerGroup;
        setAllRowsVisible(heads.size() <= ROWS_WITHOUT_SCROLLING);
        rows.show(heads);
    }

    private static String queue(QueueHead head) {
        return head.brokerGroup() + "/" + head.queue();
    }

    private static String consumer(QueueHead head) {
        return head.consumer().isEmpty() ? Formats.NONE : head.consumer();
    }

    private Form form(String titleKey, QueueHead head) {
        return new Form(view, getTranslation(titleKey, head.topic(), queue(head), head.offset()))
                .wide();
    }

    private MessagePane message(QueueHead head) {
        MessagePane pane = new MessagePane();
        pane.setWidthFull();
        pane.show(
                view.operator()
                        .feature(MessageBrowser.class)
                        .message(head.topic(), head.brokerGroup(), head.queue(), head.offset()));
        return pane;
    }

    private void release(QueueHead head) {
        String name = group;
        form("heads.release", head)
                .with(new Paragraph(getTranslation("heads.releaseHelp")))
                .open(
                        "button.release-head",
                        () ->
                                view.operator()
                                        .feature(QueueHeads.class)
                                        .release(
                                                name,
                                                head.topic(),
                                                head.brokerGroup(),
                                                head.queue()));
    }

    private void skip(QueueHead head) {
        String name = group;
        form("heads.skip", head)
                .with(
                        new Paragraph(getTranslation("heads.skipHelp", name)),
                        new Paragraph(getTranslation("heads.skipRepeats")),
                        message(head))
                .destructive()
                .open(
                        "button.skip-head",
                        () ->
                                view.operator()
                                        .feature(QueueHeads.class)
                                        .skip(
                                                name,
                                                head.topic(),
                                                head.brokerGroup(),
                                                head.queue(),
                                                head.offset()));
    }
}
