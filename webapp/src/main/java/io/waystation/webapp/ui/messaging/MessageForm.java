package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.formlayout.FormLayout;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.MessageDraft;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.browse.PropertyLines;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.WholeNumberField;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** A dialog for composing a message, or for editing a copy of a message before it is resent. */
final class MessageForm {

    private final ConsoleView view;
    private final TextField topic = new TextField();
    private final TextField tag = new TextField();
    private final TextField keys = new TextField();
    private final IntegerField priority = new WholeNumberField();
    private final TextArea properties = new TextArea();
    private final TextArea body = new TextArea();
    private final String original;
    private final String originalTag;
    private final boolean isCopy;

    /**
     * Creates the form.
     *
     * @param draft the initial field values
     * @param original the body text of the copied message; the original body is sent unless the
     *     user edits this text
     */
    MessageForm(ConsoleView view, MessageDraft draft, String original) {
        this.view = view;
        isCopy = draft.body() == null;
        topic.setId("send-topic");
        topic.setLabel(view.getTranslation("topics.name"));
        topic.setValue(draft.topic());
        tag.setLabel(view.getTranslation("messages.tag"));
        originalTag = draft.tag();
        tag.setValue(originalTag);
        keys.setId("send-key");
        keys.setLabel(view.getTranslation("messages.keys"));
        keys.setHelperText(view.getTranslation("messages.keysHelp"));
        keys.setValue(String.join(" ", draft.keys()));
        properties.setId("send-properties");
        properties.setLabel(view.getTranslation("messages.properties"));
        properties.setHelperText(view.getTranslation("messages.propertiesHelp"));
        Map<String, String> others = new TreeMap<>(draft.properties());
        priority.setId("send-priority");
        priority.setLabel(view.getTranslation("messages.priority"));
        priority.setHelperText(view.getTranslation("messages.priorityHelp"));
        if (draft.priority() >= 0
                && Integer.toString(draft.priority()).equals(others.get(MessageDraft.PRIORITY))) {
            priority.setValue(draft.priority());
            others.remove(MessageDraft.PRIORITY);
        }
        properties.setValue(PropertyLines.format(others));
        body.setId("send-body");
        body.setLabel(view.getTranslation("messages.body"));
        body.setMaxHeight("12rem");
        body.setValue(original);
        // Read the text back from the field, so that any normalization by the field is not mistaken
        // for a user edit.
        this.original = body.getValue();
    }

    /** Hides the body field, for a binary body that cannot be edited as text. */
    MessageForm withoutBody() {
        body.setVisible(false);
        return this;
    }

    /**
     * Opens the dialog.
     *
     * @param send sends the draft and returns the new message's id
     */
    void open(String title, Function<MessageDraft, String> send) {
        FormLayout names = new FormLayout(topic, keys, tag, priority);
        names.setResponsiveSteps(
                new FormLayout.ResponsiveStep("0", 1), new FormLayout.ResponsiveStep("30rem", 4));
        Form form = new Form(view, title);
        form.wide()
                .with(names, properties, body)
                .require(topic)
                .check(
                        topic,
                        () -> Topic.isValidName(topic.getValue().strip()),
                        "field.name",
                        Topic.NAME_CHARS_MAX)
                .check(
                        priority,
                        () -> priority.isEmpty() || priority.getValue() >= 0,
                        "messages.priorityHelp")
                .check(
                        properties,
                        () -> PropertyLines.isValid(properties.getValue()),
                        "messages.propertiesHelp")
                .open("button.send", () -> submit(form, send));
    }

    /** Asks before a send to a topic that does not exist, whose name is probably mistyped. */
    private void submit(Form form, Function<MessageDraft, String> send) {
        MessageDraft draft = draft();
        Runnable work =
                () -> view.showInfo(view.getTranslation("messages.sent", send.apply(draft)));
        if (view.operator().feature(Topics.class).find(draft.topic()).isPresent()) {
            work.run();
        } else {
            form.ask(
                    "send",
                    view.getTranslation("messages.newTopic", draft.topic()),
                    view.getTranslation("messages.newTopicHelp"),
                    work);
        }
    }

    private MessageDraft draft() {
        boolean isBodyUnchanged = isCopy && body.getValue().equals(original);
        return new MessageDraft(
                topic.getValue().strip(),
                tag.getValue().equals(originalTag) ? originalTag : tag.getValue().strip(),
                Stream.of(keys.getValue().split(" ")).filter(key -> !key.isEmpty()).toList(),
                properties(),
                isBodyUnchanged ? null : body.getValue());
    }

    private Map<String, String> properties() {
        Map<String, String> parsed = PropertyLines.parse(properties.getValue());
        priority.getOptionalValue()
                .ifPresent(value -> parsed.put(MessageDraft.PRIORITY, value.toString()));
        return parsed;
    }
}
