package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Pre;

import io.waystation.management.messaging.FoundMessage;
import io.waystation.management.messaging.browse.BodyFormat;
import io.waystation.management.messaging.browse.PropertyLines;
import io.waystation.management.messaging.jms.JmsBrowser;
import io.waystation.management.messaging.jms.JmsMessage;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.component.CopyButton;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The body and properties of the selected message, of a topic or of JMS. */
final class MessagePane extends Div {
    private static final long serialVersionUID = 1;
    private static final Set<String> TIMES =
            Set.of("JMSTimestamp", "JMSDeliveryTime", "JMSExpiration");
    private static final int BODY_CHARS_MAX = 100_000;

    MessagePane() {
        setId("detail");
        addClassNames("panel", "message");
        setVisible(false);
    }

    void show(FoundMessage message) {
        removeAll();
        FoundMessage.DeadLetter dead = message.deadLetter();
        if (dead != null) {
            add(
                    new H3(getTranslation("jms.deadLetter")),
                    new Paragraph(
                            getTranslation("redelivery.cause." + dead.cause(), dead.attempts())));
        }
        add(new H3(getTranslation("messages.body")));
        Optional<String> text = message.text();
        if (message.isBodyWithheld()) {
            note(getTranslation("roles.bodyWithheldHelp"));
        } else if (!message.hasReadableBody()) {
            note(getTranslation("messages.unreadable"));
        } else {
            if (!message.isText()) {
                note(getTranslation(text.isPresent() ? "messages.gbk" : "messages.hex"));
            }
            body(text.orElse(message.body()), text.isPresent(), true);
        }
        add(
                new H3(getTranslation("messages.properties")),
                new Pre(PropertyLines.format(new TreeMap<>(message.properties()))));
        note(getTranslation("messages.born", Formats.preciseTime(message.bornAtMs())));
        note(getTranslation("messages.offsetId", message.brokerId()));
        setVisible(true);
    }

    void show(JmsMessage message) {
        removeAll();
        if (message.state() != JmsMessage.State.WAITING) {
            note(
                    getTranslation(
                            "jms.messageStateHelp." + message.state(),
                            Formats.preciseTime(message.dueAtMs())));
        }
        if (!message.jobId().isEmpty()) {
            note(getTranslation("jms.jobId", message.jobId()));
        }
        add(new H3(getTranslation("messages.body")));
        boolean isWhole = message.bodyBytes() <= JmsBrowser.PREVIEW_BYTES_MAX;
        note(
                getTranslation(
                        isWhole ? "jms.bodyType" : "jms.bodyHelp",
                        message.bodyType(),
                        Formats.bytes(message.bodyBytes()),
                        Formats.bytes(JmsBrowser.PREVIEW_BYTES_MAX)));
        if (message.isBodyWithheld()) {
            note(getTranslation("roles.bodyWithheldHelp"));
        } else {
            body(message.preview(), message.isText(), isWhole);
        }
        JmsMessage.DeadLetter dead = message.deadLetter();
        if (dead != null) {
            Map<String, String> facts = new LinkedHashMap<>();
            facts.put(
                    getTranslation("jms.origin"),
                    (dead.originKind() + " " + dead.origin() + " " + dead.subscription()).strip());
            facts.put(getTranslation("jms.reason"), dead.reason());
            facts.put(getTranslation("jms.failedAt"), Formats.preciseTime(dead.failedAtMs()));
            facts.put(getTranslation("jms.deliveries"), Formats.number(dead.deliveries()));
            section("jms.deadLetter", facts);
        }
        Map<String, String> headers = new LinkedHashMap<>(message.headers());
        headers.replaceAll((name, value) ->
                TIMES.contains(name)
                        ? Formats.preciseTime(Long.parseLong(value))
                        : Formats.orNone(value));
        section("jms.headers", headers);
        Map<String, String> properties = new LinkedHashMap<>();
        message.properties()
                .forEach((name, value) ->
                        properties.put(
                                name + " (" + message.propertyTypes().get(name) + ")", value));
        section("jms.properties", properties);
        setVisible(true);
    }

    /** Adds a body. Only a whole one can be copied, and the copy is not indented. */
    private void body(String content, boolean isText, boolean isWhole) {
        String shown = content.substring(0, Math.min(content.length(), BODY_CHARS_MAX));
        if (shown.length() < content.length()) {
            note(getTranslation("messages.truncated", BODY_CHARS_MAX, content.length()));
        } else if (isWhole && !content.isEmpty()) {
            Pre exact = new Pre(content);
            exact.setId("message-body");
            exact.addClassName("copy-source");
            add(new CopyButton(exact), exact);
        }
        add(new Pre(isText ? BodyFormat.indent(shown) : BodyFormat.hexDump(shown)));
    }

    private void section(String titleKey, Map<String, String> values) {
        add(
                new H3(getTranslation(titleKey)),
                new Pre(
                        Formats.orNone(
                                values.entrySet().stream()
                                        .map(each -> each.getKey() + " = " + each.getValue())
                                        .collect(Collectors.joining("\n")))));
    }

    private void note(String text) {
        Div note = new Div(text);
        note.addClassName("label");
        add(note);
    }
}
