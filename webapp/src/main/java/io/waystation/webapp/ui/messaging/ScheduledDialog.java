package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.data.provider.ListDataProvider;

import io.waystation.internal.call.ScheduledCalls.Message;
import io.waystation.management.messaging.retention.ScheduledMessages;
import io.waystation.management.messaging.retention.ScheduledMessages.Listing;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;

import java.util.ArrayList;
import java.util.List;

/** Lists a topic's scheduled messages, and discards them. Callers must hold the session lock. */
final class ScheduledDialog {
    private final ConsoleView view;
    private final String topic;
    private final ScheduledMessages messages;
    private final Listing listing;

    private ScheduledDialog(ConsoleView view, String topic) {
        this.view = view;
        this.topic = topic;
        messages = view.operator().feature(ScheduledMessages.class);
        listing = messages.list(topic);
    }

    static void open(ConsoleView view, String topic) {
        new ScheduledDialog(view, topic).show();
    }

    private void show() {
        Form form =
                new Form(view, view.getTranslation("scheduled.title", topic))
                        .extraWide()
                        .with(summary(), grid());
        if (listing.messages() == 0 && listing.isCounted()) {
            form.show("button.close");
        } else {
            form.open("button.discard-scheduled", this::confirm);
        }
    }

    private Paragraph summary() {
        List<String> sentences = new ArrayList<>();
        sentences.add(
                view.getTranslation(
                        "scheduled.count", listing.messages(), Formats.bytes(listing.bytes())));
        if (!listing.isCounted()) {
            sentences.add(view.getTranslation("scheduled.counting"));
        }
        if (listing.listed().size() < listing.messages()) {
            sentences.add(view.getTranslation("scheduled.partial", listing.listed().size()));
        }
        Paragraph summary = new Paragraph(String.join(" ", sentences));
        summary.setId("scheduled-summary");
        return summary;
    }

    private DataGrid<Message> grid() {
        DataGrid<Message> grid = new DataGrid<>(new ListDataProvider<>(listing.listed()));
        grid.setId("scheduled");
        grid.whenEmpty("scheduled.empty");
        grid.text("scheduled.id", message -> Formats.orNone(message.id()));
        grid.time("scheduled.due", Message::dueAtMs);
        grid.time("scheduled.stored", Message::storedAtMs);
        grid.quantity("scheduled.size", Message::bytes, Formats::bytes);
        grid.text("overview.group", Message::brokerGroup);
        ConsoleView.autoSizeColumns(grid);
        return grid;
    }

    private void confirm() {
        view.confirm(
                "discard-scheduled",
                view.getTranslation("scheduled.discard", topic),
                view.getTranslation("scheduled.discardEffect"),
                () -> {
                    long discarded = messages.discard(topic, listing.positions()).messages();
                    view.showInfo(view.getTranslation("scheduled.discarded", discarded));
                    view.refresh();
                });
    }
}
