package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.EffectiveSetting;
import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.LinkAccess;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;

/**
 * The dialogs that change a JMS destination or its messages. Callers must hold the session lock.
 */
record DestinationDialogs(ConsoleView view) {

    void create(DestinationKind kind) {
        TextField name = Inputs.text(view, "name");
        String title =
                kind == DestinationKind.QUEUE
                        ? "button.jms-create-queue"
                        : "button.jms-create-topic";
        new Form(view, view.getTranslation(title))
                .with(name)
                .open(
                        "button.save",
                        () ->
                                view.operator()
                                        .feature(JmsManagement.class)
                                        .create(kind, name.getValue().strip()));
    }

    /** Edits the settings of the destination itself. An empty field leaves one to the policies. */
    void edit(JmsDestination destination) {
        Form form = new Form(view, destination.name());
        Map<String, Supplier<Object>> values = new HashMap<>();
        for (EffectiveSetting setting :
                view.operator()
                        .feature(JmsManagement.class)
                        .settings(destination.kind(), destination.name())) {
            if (JmsDestination.NUMERIC_SETTINGS.contains(setting.setting())) {
                TextField field = ownSetting(setting);
                form.with(field)
                        .check(
                                field,
                                () -> field.getValue().isBlank() || Inputs.number(field) >= 0,
                                "messages.badOffset");
                values.put(
                        setting.setting(),
                        () -> field.getValue().isBlank() ? "" : (Object) Inputs.number(field));
            }
        }
        TextField topic = Inputs.text(view, JmsDestination.ROCKETMQ_TOPIC);
        topic.setValue(destination.rocketmqTopic());
        values.put(JmsDestination.ROCKETMQ_TOPIC, () -> topic.getValue().strip());
        Map<String, Object> shown = read(values);
        form.with(topic)
                .open(
                        "button.save",
                        () -> {
                            Map<String, Object> changes = read(values);
                            changes.entrySet().removeAll(shown.entrySet());
                            save(destination, changes);
                        });
    }

    /** Saves the changes. A new link is first confirmed in a dialog that says who gains access. */
    private void save(JmsDestination destination, Map<String, Object> changes) {
        JmsManagement jms = view.operator().feature(JmsManagement.class);
        Runnable put = () -> jms.put(destination.kind(), destination.name(), changes);
        String topic = changes.getOrDefault(JmsDestination.ROCKETMQ_TOPIC, "").toString();
        LinkAccess access =
                topic.isEmpty()
                        ? null
                        : jms.previewLink(destination.kind(), destination.name(), topic);
        // A link that is not permitted is submitted too, so that the refusal is shown and audited.
        if (access == null || !access.permitted()) {
            put.run();
            return;
        }
        new Form(view, view.getTranslation("jms.link", destination.name(), topic))
                .wide()
                .with(preview(access))
                .open("button.jms-link", put);
    }

    private Div preview(LinkAccess access) {
        return new AccessPreview(view, "jms.link.help", access.accessControl())
                .gain("jms.link.sendToTopic", access.sendToTopic())
                .gain("jms.link.readTopic", access.readTopic())
                .gain("jms.link.sendToDestination", access.sendToDestination())
                .gain("jms.link.readDestination", access.readDestination())
                .content();
    }

    private static Map<String, Object> read(Map<String, Supplier<Object>> fields) {
        Map<String, Object> values = new HashMap<>();
        fields.forEach((name, field) -> values.put(name, field.get()));
        return values;
    }

    private TextField ownSetting(EffectiveSetting setting) {
        TextField field = Inputs.setting(view, setting.setting());
        if (setting.setOnDestination()) {
            field.setValue(setting.value());
            field.setHelperText(view.getTranslation("jms.ownHelp"));
        } else {
            field.setHelperText(
                    view.getTranslation(
                            "jms.inheritedHelp",
                            setting.value(),
                            SettingTable.source(view, setting)));
        }
        return field;
    }

    void browse(JmsDestination queue) {
        Links.open(Links.messages(Links.jmsQueue(queue.name())));
    }

    void purge(JmsDestination destination) {
        new PurgeDialog(view, destination).open();
    }

    void retry(JmsDestination queue) {
        new RetryDialogs(view).retryFrom(queue);
    }

    void move(JmsDestination queue) {
        TextField target = Inputs.text(view, "target");
        transfer(
                new Form(view, view.getTranslation("jms.moveTitle", queue.name())).require(target),
                "button.jms-move",
                queue,
                (jms, selector) ->
                        jms.transfers().move(queue.name(), target.getValue().strip(), selector),
                target);
    }

    private void transfer(
            Form form,
            String buttonKey,
            JmsDestination source,
            ToLongBiFunction<JmsManagement, String> work,
            TextField... more) {
        TextField selector = Inputs.text(view, "selector");
        selector.setHelperText(
                view.getTranslation("jms.transferHelp", source.depth() - source.delivering()));
        JmsManagement jms = view.operator().feature(JmsManagement.class);
        AtomicLong count = new AtomicLong();
        Runnable report = () -> view.showInfo(view.getTranslation("jms.transferred", count.get()));
        form.with(more)
                .with(selector)
                .open(
                        buttonKey,
                        () ->
                                view.inBackground(
                                        () -> count.set(work.applyAsLong(jms, selector.getValue())),
                                        report));
    }

    void delete(JmsDestination destination, Runnable then) {
        view.confirm(
                "jms-delete",
                view.getTranslation("jms.delete", destination.name()),
                DeletedDialog.withUndoNotice(
                        view,
                        destination.kind() == DestinationKind.QUEUE
                                ? DeletedObject.Kind.JMS_QUEUE
                                : DeletedObject.Kind.JMS_TOPIC,
                        view.getTranslation("jms.deleteHelp", destination.depth())),
                () -> {
                    view.operator()
                            .feature(JmsManagement.class)
                            .delete(destination.kind(), destination.name(), true);
                    then.run();
                });
    }
}
