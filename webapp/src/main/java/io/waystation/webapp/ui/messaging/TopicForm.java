package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.HiddenMessages;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.summary.Summaries;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.WholeNumberField;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The dialogs that create, change and delete a topic. Each instance opens one. Callers must hold
 * the session lock.
 */
final class TopicForm {
    private static final int QUEUES = 8;

    private final ConsoleView view;
    private final TextField name;
    private final IntegerField queues;
    private final Checkbox readable;
    private final Checkbox writable;
    private final Checkbox drained;
    private final Checkbox localFirst;
    private final Checkbox priority;
    private final IntegerField duplicateWindow;

    TopicForm(ConsoleView view) {
        this.view = view;
        name = new TextField(view.getTranslation("topics.name"));
        name.setId("topic-name");
        queues = new WholeNumberField(view.getTranslation("topics.queues"));
        queues.setId("topic-queues");
        readable = new Checkbox(view.getTranslation("topics.readable"), true);
        readable.setId("topic-readable");
        writable = new Checkbox(view.getTranslation("topics.writable"), true);
        drained = new Checkbox(view.getTranslation("topics.drained"));
        drained.setId("topic-drained");
        localFirst = new Checkbox(view.getTranslation("topics.localFirst"));
        priority = new Checkbox(view.getTranslation("topics.priority"));
        priority.setId("topic-priority");
        duplicateWindow = new WholeNumberField(view.getTranslation("topics.duplicateWindow"));
        duplicateWindow.setId("topic-duplicate-window");
        duplicateWindow.setValue(0);
    }

    void create(Predicate<String> exists) {
        queues.setValue(QUEUES);
        BrokerGroupsField groups =
                new BrokerGroupsField(topics().hosts(""), host -> host.weakness().isEmpty());
        form("button.create-topic")
                .with(groups)
                .require(groups)
                .check(
                        name,
                        () -> Topic.isValidName(name.getValue().strip()),
                        "field.name",
                        Topic.NAME_CHARS_MAX)
                .check(name, () -> !exists.test(name.getValue().strip()), "field.exists")
                .open("button.save", () -> topics().create(entered(false), groups.names()));
    }

    void edit(Topic current) {
        name.setValue(current.name());
        name.setReadOnly(true);
        drained.setValue(current.writeQueues() == 0);
        queues.setValue(drained.getValue() ? current.readQueues() : current.writeQueues());
        readable.setValue(current.readable());
        writable.setValue(current.writable());
        localFirst.setValue(current.localFirst());
        priority.setValue(current.priority());
        duplicateWindow.setValue(current.duplicateWindowSeconds());
        form("topics.change")
                .open(
                        "button.save",
                        () -> {
                            Topic desired = entered(current.ordered());
                            boolean isSameCount = queues.getValue() == current.writeQueues();
                            save(
                                    current,
                                    isSameCount
                                            ? desired.withReadQueues(current.readQueues())
                                            : desired);
                        });
    }

    /** Deletes a topic after a confirmation that counts its messages. */
    static void delete(ConsoleView view, String topic, Runnable then) {
        Summaries.Deletion deletion = view.operator().feature(Summaries.class).previewDelete(topic);
        view.confirm(
                "delete-topic",
                view.getTranslation("topics.delete", topic),
                DeletedDialog.withUndoNotice(
                        view,
                        DeletedObject.Kind.TOPIC,
                        ErrorMessages.append(
                                view.getTranslation(
                                        deletion.isComplete()
                                                ? "topics.deleted"
                                                : "topics.deletedAtLeast",
                                        deletion.messages()),
                                view.operator().feature(Topics.class).previewDelete(topic))),
                () -> {
                    view.operator().feature(Topics.class).delete(topic, true);
                    then.run();
                });
    }

    /** Saves a change, after a preview if it concerns stored messages. */
    private void save(Topic current, Topic desired) {
        List<String> effects = new ArrayList<>();
        HiddenMessages removed = topics().previewChange(current.name(), desired.readQueues(), true);
        boolean drainsFirst = removed.needsDraining(current, desired);
        if (drainsFirst) {
            effects.add(
                    view.getTranslation(
                            desired.writeQueues() == 0
                                    ? "topics.keepsQueues"
                                    : "topics.drainsFirst",
                            removed.unread(),
                            current.readQueues()));
        }
        if (current.readable() && !desired.readable()) {
            effects.add(
                    view.getTranslation(
                            "topics.stopsReads",
                            topics().previewChange(current.name(), desired.readQueues(), false)
                                    .unread()));
        }
        if (effects.isEmpty()) {
            topics().change(current, desired, false);
            return;
        }
        view.confirm(
                "apply-change",
                view.getTranslation("topics.confirmChange", current.name()),
                String.join(" ", effects),
                () -> {
                    topics().change(
                                    current,
                                    drainsFirst
                                            ? desired.withReadQueues(current.readQueues())
                                            : desired,
                                    !desired.readable());
                    Links.open(Links.topic(current.name()));
                });
    }

    private Form form(String titleKey) {
        return new Form(view, view.getTranslation(titleKey))
                .with(
                        name,
                        queues,
                        duplicateWindow,
                        readable,
                        writable,
                        drained,
                        localFirst,
                        priority)
                .requireRange(queues, 1, Topics.QUEUES_MAX)
                .requireRange(duplicateWindow, 0, Topic.DUPLICATE_WINDOW_SECONDS_MAX);
    }

    private Topic entered(boolean isOrdered) {
        int count = queues.getValue();
        return new Topic(
                name.getValue().strip(),
                count,
                drained.getValue() ? 0 : count,
                readable.getValue(),
                writable.getValue(),
                isOrdered,
                localFirst.getValue(),
                duplicateWindow.getValue(),
                priority.getValue());
    }

    private Topics topics() {
        return view.operator().feature(Topics.class);
    }
}
