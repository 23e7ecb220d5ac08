package io.waystation.webapp.ui.recovery.backup;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.recovery.backup.repository.AvailableBackup;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.restore.Restores;
import io.waystation.management.recovery.restore.TopicRestores;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.component.TimeField;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/** A dialog in which the operator chooses a backup or a point in time. */
final class BackupChoiceForm {
    private final ConsoleView view;
    private final @Nullable BackupTarget target;
    private final Select<AvailableBackup> backup = new Select<>();
    private final TimeField until = new TimeField("restore-until", "restore.until");

    /** Creates the fields for the backups in a target, which is null for the schedule's. */
    BackupChoiceForm(
            ConsoleView view, @Nullable BackupTarget target, List<AvailableBackup> backups) {
        this.view = view;
        this.target = target;
        backup.setId("restore-choice");
        backup.setLabel(view.getTranslation("restore.backup"));
        backup.setItemLabelGenerator(each ->
                view.getTranslation(
                        "restore.item",
                        Formats.time(each.startedMs()),
                        each.groups().size(),
                        Formats.bytes(
                                each.groups().stream()
                                        .mapToLong(AvailableBackup.Copy::bytes)
                                        .sum()),
                        each.series()));
        backup.setItems(backups);
        backup.setValue(AvailableBackup.preferred(backups));
        until.setHelperText(view.getTranslation("restore.untilHelp"));
    }

    void openForCluster(Consumer<Restores.Request> preview) {
        Select<Boolean> keepAccounts = new Select<>();
        keepAccounts.setId("restore-keep-accounts");
        keepAccounts.setLabel(view.getTranslation("restore.keepAccounts"));
        keepAccounts.setItems(true, false);
        keepAccounts.setItemLabelGenerator(keeps ->
                view.getTranslation("restore.keepAccounts." + (keeps == null ? "default" : keeps)));
        keepAccounts.setEmptySelectionAllowed(true);
        keepAccounts.setEmptySelectionCaption(view.getTranslation("restore.keepAccounts.default"));
        new Form(view, view.getTranslation("restore.source"))
                .wide()
                .with(backup, until, keepAccounts)
                .open(
                        "button.preview",
                        () ->
                                preview.accept(
                                        new Restores.Request(
                                                target,
                                                backup.getValue().id(),
                                                untilMs(),
                                                keepAccounts.getValue())));
    }

    void openForTopic() {
        TextField topic = new TextField(view.getTranslation("restore.topic"));
        topic.setId("restored-topic");
        TextField name = new TextField(view.getTranslation("restore.topicName"));
        name.setId("restored-name");
        new Form(view, view.getTranslation("button.restore-topic"))
                .wide()
                .with(
                        new Paragraph(view.getTranslation("restore.topicHelp")),
                        topic,
                        name,
                        backup,
                        until)
                .require(topic)
                .require(name)
                .destructive()
                .open(
                        "button.restore-backup",
                        () -> restoreTopic(topic.getValue().strip(), name.getValue().strip()));
    }

    private void restoreTopic(String topic, String name) {
        Operation _ =
                view.operator()
                        .feature(TopicRestores.class)
                        .start(
                                new TopicRestores.Request(
                                        target, backup.getValue().id(), untilMs(), topic, name));
        Links.open("operations");
    }

    private long untilMs() {
        // A half-entered time would otherwise count as no time.
        if (until.isInvalid()) {
            throw new ManagementException(Reason.INVALID, view.getTranslation("field.time"));
        }
        return until.epochMs();
    }
}
