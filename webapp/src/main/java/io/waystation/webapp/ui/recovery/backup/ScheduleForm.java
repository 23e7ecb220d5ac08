package io.waystation.webapp.ui.recovery.backup;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.recovery.backup.Cadence;
import io.waystation.management.recovery.backup.cluster.ClusterBackupStatus;
import io.waystation.management.recovery.backup.cluster.ClusterBackups;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.WholeNumberField;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The dialog that sets the cluster's backup schedule. */
final class ScheduleForm {
    private final ConsoleView view;
    private final boolean isNew;
    private final boolean wasEncrypted;
    private final TargetFields target = new TargetFields();
    private final PasswordField repeated = new PasswordField();
    private final Checkbox encrypt;
    private final Checkbox changePassphrase;
    private final Paragraph unencrypted;
    private final IntegerField interval;
    private final IntegerField keep;
    private final TextField timeOfDay = new TextField();
    private final TextField timeZone = new TextField();

    /** Creates the dialog for the saved schedule, which is null if there is none. */
    ScheduleForm(ConsoleView view, ClusterBackupStatus.@Nullable Settings saved) {
        this.view = view;
        isNew = saved == null;
        wasEncrypted = saved != null && saved.isEncrypted();
        encrypt = checkbox("encrypt", saved == null || wasEncrypted);
        changePassphrase = checkbox("changePassphrase", false);
        interval = number("interval", saved == null ? 1_440 : saved.intervalMinutes());
        keep = number("keep", saved == null ? 7 : saved.keep());
        unencrypted = new Paragraph(view.getTranslation("schedule.unencrypted"));
        unencrypted.setId("schedule-unencrypted");
        unencrypted.addClassName("problem");
        interval.setHelperText(view.getTranslation("schedule.interval.help"));
        repeated.setId("schedule-repeated");
        repeated.setLabel(view.getTranslation("schedule.repeated"));
        repeated.setAutocomplete(Autocomplete.NEW_PASSWORD);
        target.passphrase().setHelperText(view.getTranslation("schedule.passphrase.help"));
        if (saved != null) {
            target.show(saved);
        }
        configureTime(saved);
        target.add(interval, keep, timeOfDay, timeZone);
        target.add(encrypt, 2);
        target.add(target.passphrase(), repeated);
        encrypt.addValueChangeListener(event -> showEncryption());
        target.passphrase().addValueChangeListener(event -> showEncryption());
        showEncryption();
    }

    private void configureTime(ClusterBackupStatus.@Nullable Settings saved) {
        timeOfDay.setId("schedule-timeOfDay");
        timeOfDay.setLabel(view.getTranslation("schedule.timeOfDay"));
        timeOfDay.setPlaceholder("hh:mm");
        timeOfDay.setValue(saved == null ? "" : saved.timeOfDay());
        timeZone.setId("schedule-timeZone");
        timeZone.setLabel(view.getTranslation("schedule.timeZone"));
        timeZone.setValue(
                saved == null || saved.timeZone().isEmpty()
                        ? Formats.zone().getId()
                        : saved.timeZone());
    }

    private Cadence cadence() {
        String time = timeOfDay.getValue().strip();
        return new Cadence(
                interval.getValue(), time, time.isEmpty() ? "" : timeZone.getValue().strip());
    }

    private Checkbox checkbox(String name, boolean value) {
        Checkbox box = new Checkbox(view.getTranslation("schedule." + name), value);
        box.setId("schedule-" + name);
        return box;
    }

    private IntegerField number(String name, int value) {
        IntegerField field = new WholeNumberField(view.getTranslation("schedule." + name));
        field.setId("schedule-" + name);
        field.setValue(value);
        return field;
    }

    private void showEncryption() {
        target.passphrase().setVisible(encrypt.getValue());
        repeated.setVisible(encrypt.getValue());
        unencrypted.setVisible(!encrypt.getValue());
        changePassphrase.setVisible(
                wasEncrypted && (!encrypt.getValue() || !target.passphrase().isEmpty()));
    }

    void open() {
        PasswordField passphrase = target.passphrase();
        new Form(view, view.getTranslation("schedule.title"))
                .wide()
                .with(target, unencrypted, changePassphrase)
                .require(interval)
                .require(keep)
                .check(
                        passphrase,
                        () -> !encrypt.getValue() || isNew || wasEncrypted || !passphrase.isEmpty(),
                        "field.required")
                .check(
                        repeated,
                        () ->
                                !encrypt.getValue()
                                        || repeated.getValue().equals(passphrase.getValue()),
                        "schedule.different")
                .open("schedule.save", this::save);
    }

    private void save() {
        List<String> untested =
                view.operator()
                        .feature(ClusterBackups.class)
                        .setSchedule(
                                target.request(
                                        encrypt.getValue(),
                                        cadence(),
                                        keep.getValue(),
                                        changePassphrase.getValue()))
                        .untestedNodes();
        view.showInfo(
                untested.isEmpty()
                        ? view.getTranslation("schedule.saved")
                        : view.getTranslation("schedule.untested", String.join(", ", untested)));
    }
}
