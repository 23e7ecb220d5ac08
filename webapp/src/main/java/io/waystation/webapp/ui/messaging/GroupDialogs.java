package io.waystation.webapp.ui.messaging;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.DeliverySettings;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

/** The dialogs that change and delete a consumer group. Callers must hold the session lock. */
record GroupDialogs(ConsoleView view) {
    void change(ConsumerGroup group) {
        DeliveryFields fields = new DeliveryFields(view, DeliverySettings.of(group));
        fields.addTo(new Form(view, view.getTranslation("groups.change", group.name())))
                .open(
                        "button.save",
                        () ->
                                view.operator()
                                        .feature(ConsumerGroups.class)
                                        .change(group, fields.value()));
    }

    void delete(ConsumerGroup group, Runnable then) {
        ConsumerGroups groups = view.operator().feature(ConsumerGroups.class);
        view.confirm(
                "delete-group",
                view.getTranslation("groups.delete", group.name()),
                DeletedDialog.withUndoNotice(
                        view,
                        DeletedObject.Kind.GROUP,
                        ErrorMessages.append(
                                view.getTranslation("groups.deleted"),
                                groups.previewDelete(group.name()))),
                () -> {
                    groups.delete(group.name(), true);
                    then.run();
                });
    }
}
