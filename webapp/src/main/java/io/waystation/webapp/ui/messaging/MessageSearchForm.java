package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.Key;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.combobox.ComboBox;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.QueryParameters;

import io.waystation.management.messaging.browse.MessageBrowser;
import io.waystation.management.messaging.browse.MessageQuery;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.component.TimeField;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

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
    private final TextField selector = field("selector", "jms.selector");
    private final TextField tag = field("tag", "messages.tag");
    private final ComboBox<String> queue = new ComboBox<>(getTranslation("groups.queue"));
    private final TextField offset = field("offset", "messages.startOffset");
    private final TimeField from = new TimeField("from", "messages.from");
    private final TimeField to = new TimeField("to", "messages.to");
    private final Div range = new Div(from, to, queue, offset);

    private final Button findTrace;

    /** Whether the fields are being set from the URL, which must start only one search. */
    private boolean isRestoring;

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
        topic.addValueChangeListener(event -> {
            showFields();
            queue.setItems(List.of());
            if (!isRestoring && !topic().isEmpty() && view.attempt(search)) {
                view.attempt(() -> loadQueues(view.operator()));
            }
        });
        Button find = view.button("find", search);
        find.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        find.addClickShortcut(Key.ENTER)
                .listenOn(text, tag, offset, selector)
                .resetFocusOnActiveElement();
        // Unlike a row's action, this also finds a message that is in no queue.
        findTrace = view.button("find-trace", trace);
        showFields();
        add(new Div(topic, mode, text, tag, selector, find, findTrace), range);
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
        mode.addValueChangeListener(event -> {
            showFields();
            text.setLabel(getTranslation(isScan() ? "messages.text" : "messages.by." + mode()));
        });
    }

    private void showFields() {
        boolean isTopic = !JmsResults.isSource(topic());
        mode.setVisible(isTopic);
        text.setVisible(isTopic);
        tag.setVisible(isTopic && isScan());
        range.setVisible(isTopic && isScan());
        findTrace.setVisible(isTopic && !isScan());
        selector.setVisible(
                topic().startsWith(Links.JMS_SOURCE) || ScheduleActions.isSource(topic()));
    }

    private void loadQueues(Operator operator) {
        if (JmsResults.isSource(topic())) {
            return;
        }
        queue.setItems(
                operator.feature(MessageBrowser.class).queues(topic()).stream()
                        .map(MessageBrowser.QueueState::name)
                        .toList());
    }

    /** Loads the choices, and sets the fields to the criteria of a URL. */
    void restore(Operator operator, QueryParameters url) {
        UnaryOperator<String> value = name -> url.getSingleParameter(name).orElse("");
        isRestoring = true;
        try {
            topic.loadWithJms(operator);
            topic.setValue(url.getSingleParameter("topic").orElse(null));
            mode.setValue(
                    Stream.of(Mode.values())
                            .filter(each -> each.name().equals(value.apply("by")))
                            .findFirst()
                            .orElse(Mode.NEWEST));
            textFields().forEach((name, field) -> field.setValue(value.apply(name)));
            from.setEpochMs(value.apply("from"));
            to.setEpochMs(value.apply("to"));
            if (!topic().isEmpty()) {
                loadQueues(operator);
                queue.setValue(url.getSingleParameter("queue").orElse(null));
            }
        } finally {
            isRestoring = false;
        }
    }

    /** Returns the criteria in the form that {@link #restore} reads. */
    QueryParameters toUrl() {
        Map<String, String> all = new TreeMap<>();
        all.put("topic", topic());
        all.put("by", mode() == Mode.NEWEST ? "" : mode().name());
        all.put("queue", queue.getOptionalValue().orElse(""));
        all.put("from", from.isEmpty() ? "" : Long.toString(from.epochMs()));
        all.put("to", to.isEmpty() ? "" : Long.toString(to.epochMs()));
        textFields().forEach((name, field) -> all.put(name, field.getValue().strip()));
        all.values().removeIf(String::isEmpty);
        return QueryParameters.simple(all);
    }

    private Map<String, TextField> textFields() {
        return Map.of("text", text, "tag", tag, "offset", offset, "selector", selector);
    }

    String selector() {
        return selector.getValue().strip();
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

    /** Returns whether a scan has a criterion besides the topic. */
    boolean isFiltered() {
        return toUrl().getParameters().keySet().stream()
                .anyMatch(name -> !name.equals("topic") && !name.equals("by"));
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
