package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Pre;

import io.waystation.management.browse.BodyFormat;
import io.waystation.management.messaging.Delivery;
import io.waystation.management.messaging.FoundMessage;
import io.waystation.webapp.ui.Formats;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The body, properties and delivery state of the selected message. */
final class MessagePane extends Div {
    private static final long serialVersionUID = 1;
    private static final int BODY_CHARS_MAX = 100_000;

    private final Pre trace = new Pre();

    MessagePane() {
        setId("detail");
        addClassNames("panel", "message");
        setVisible(false);
    }

    void show(FoundMessage message) {
        removeAll();
        trace.setVisible(false);
        add(trace, new H3(getTranslation("messages.body")));
        String body = message.body();
        if (!message.isText()) {
            note(getTranslation(body.isEmpty() ? "messages.unreadable" : "messages.hex"));
        }
        if (body.length() > BODY_CHARS_MAX) {
            note(getTranslation("messages.truncated", BODY_CHARS_MAX, body.length()));
            body = body.substring(0, BODY_CHARS_MAX);
        }
        add(new Pre(message.isText() ? BodyFormat.indent(body) : BodyFormat.hexDump(body)));
        add(
                new H3(getTranslation("messages.properties")),
                new Pre(MessageForm.lines(new TreeMap<>(message.properties()))));
        note(getTranslation("messages.born", Formats.preciseTime(message.bornAtMs())));
        note(getTranslation("messages.offsetId", message.brokerId()));
        setVisible(true);
    }

    void showTrace(List<Delivery> deliveries) {
        trace.setText(
                deliveries.isEmpty()
                        ? getTranslation("trace.none")
                        : deliveries.stream()
                                .map(this::describe)
                                .collect(Collectors.joining("\n")));
        trace.setVisible(true);
    }

    private String describe(Delivery delivery) {
        String key =
                delivery.isDead()
                        ? "trace.dead"
                        : delivery.isConsumed() ? "trace.consumed" : "trace.waits";
        return getTranslation(key, delivery.group(), delivery.retries());
    }

    private void note(String text) {
        Div note = new Div(text);
        note.addClassName("label");
        add(note);
    }
}
