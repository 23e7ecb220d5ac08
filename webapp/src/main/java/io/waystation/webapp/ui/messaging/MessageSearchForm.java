package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.Key;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.combobox.ComboBox;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.messaging.browse.MessageBrowser;
import io.waystation.management.messaging.browse.MessageQuery;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.TimeField;

import java.util.List;
import java.util.Optional;

/** The search criteria of the message browser. */
final class MessageSearchForm extends Div {
    private static final long serialVersionUID = 1;

    /**
     * The search mode: a scan from the newest or oldest message, or an index lookup by key or id.
     */
    enum Mode {
        NEWEST,
        OLDEST,
        KEY,
        ID
    }

    private final TopicPicker topic = new TopicPicker("topic");
    private final Select<Mode> mode = new Select<>();
    private final TextField text = field("what", "messages.text");
    private final TextField tag = field("tag", "messages.tag");
    private final ComboBox<String> queue = new ComboBox<>(getTranslation("groups.queue"));
    private final TextField offset = field("offset", "messages.startOffset");
    private final TimeField from = new TimeField("from", "messages.from");
    private final TimeField to = new TimeField("to", "messages.to");
    private final Div range = new Div(from, to, queue, offset);

    MessageSearchForm(ConsoleView view, Runnable search, Runnable trace) {
        addClassNames("panel", "search");
        queue.setId("queue");
        queue.setItems(List.of());
        queue.addCustomValueSetListener(event -> queue.setValue(event.getDetail().strip()));
        queue.setPlaceholder(getTranslation("messages.allQueues"));
        queue.setClearButtonVisible(true);
        offset.setErrorMessage(getTranslation("messages.badOffset"));
        topic.setErrorMessage(getTranslation("field.required"));
        text.setErrorMessage(getTranslation("field.required"));
        to.setErrorMessage(getTranslation("messages.badRange"));
        configureMode();
        topic.addValueChangeListener(
                event -> {
                    queue.setItems(List.of());
                    if (!topic().isEmpty() && view.attempt(search)) {
                        view.attempt(() -> loadQueues(view.operator()));
                    }
                });
        Button find = view.button("find", search);
        find.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        find.addClickShortcut(Key.ENTER).listenOn(text, tag, offset).resetFocusOnActiveElement();
        // Unlike a row's action, this also finds a message that is in no queue.
        Button findTrace = view.button("find-trace", trace);
        findTrace.setVisible(false);
        mode.addValueChangeListener(event -> findTrace.setVisible(!isScan()));
        add(new Div(topic, mode, text, tag, find, findTrace), range);
    }

    private TextField field(String id, String labelKey) {
        TextField field = new TextField(getTranslation(labelKey));
        field.setId(id);
        field.setClearButtonVisible(true);
        return field;
    }

    private void configureMode() {
        mode.setId("by");
        mode.setLabel(getTranslation("messages.by"));
        mode.setItems(Mode.values());
        mode.setItemLabelGenerator(each -> getTranslation("messages.by." + each));
        mode.setValue(Mode.NEWEST);
        mode.addValueChangeListener(
                event -> {
                    range.setVisible(isScan());
                    tag.setVisible(isScan());
                    text.setLabel(
                            getTranslation(isScan() ? "messages.text" : "messages.by." + mode()));
                });
    }

    private void loadQueues(Operator operator) {
        queue.setItems(
                operator.feature(MessageBrowser.class).queues(topic()).stream()
                        .map(MessageBrowser.QueueState::name)
                        .toList());
    }

    /** Loads the list of topics, and searches the initial topic if one is given. */
    void open(Operator operator, Optional<String> initialTopic) {
        topic.load(operator);
        initialTopic.ifPresent(topic::setValue);
    }

    /** Marks the invalid fields, and returns true if all are valid. */
    boolean validate() {
        topic.setInvalid(topic().isEmpty());
        text.setInvalid(!isScan() && text().isEmpty());
        offset.setInvalid(!offsetDigits().matches("\\d{0,18}"));
        // Validate the end time only if the field has a value. A partly entered time has no value,
        // and validating it would clear the error that the field already shows.
        if (!to.isEmpty()) {
            to.setInvalid(to.epochMs() <= from.epochMs());
        }
        boolean isRangeInvalid = offset.isInvalid() || from.isInvalid() || to.isInvalid();
        return !topic.isInvalid() && !text.isInvalid() && !(isScan() && isRangeInvalid);
    }

    /**
     * Returns the offset without thousands separators, so that a value copied from a grid is
     * accepted.
     */
    private String offsetDigits() {
        return offset.getValue().strip().replace(",", "");
    }

    String topic() {
        return topic.topic();
    }

    String text() {
        return text.getValue().strip();
    }

    Mode mode() {
        return mode.getValue();
    }

    boolean isScan() {
        return mode() == Mode.NEWEST || mode() == Mode.OLDEST;
    }

    /**
     * Switches to a newest-first scan. Also clears the offset and end time filters, because they
     * would hide new messages.
     */
    void followNewest() {
        mode.setValue(Mode.NEWEST);
        offset.clear();
        to.clear();
    }

    MessageQuery query() {
        return new MessageQuery(
                topic(),
                queue.getOptionalValue().orElse(""),
                offsetDigits().isEmpty() ? -1 : Long.parseLong(offsetDigits()),
                from.epochMs(),
                to.epochMs(),
                tag.getValue().strip(),
                text(),
                mode() == Mode.NEWEST);
    }
}
