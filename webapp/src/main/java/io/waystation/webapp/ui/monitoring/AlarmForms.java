package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.combobox.ComboBox;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.Resource;
import io.waystation.management.monitoring.alert.AlarmActions;
import io.waystation.management.monitoring.alert.AlarmCatalog;
import io.waystation.management.monitoring.alert.AlarmType;
import io.waystation.management.monitoring.alert.ClusterAlarm;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The dialogs that acknowledge and silence alarms. */
record AlarmForms(ConsoleView view) {
    private static final List<Integer> MINUTES = List.of(15, 60, 240, 720, 1_440, 10_080, 43_200);

    void acknowledge(@Nullable Resource owner, ClusterAlarm alarm) {
        TextField comment = comment();
        new Form(view, title(alarm.name()))
                .with(new Paragraph(view.getTranslation("alarm.acknowledge.effect")), comment)
                .open(
                        "button.acknowledge-alarm",
                        () -> actions().acknowledgeFor(owner, alarm.name(), comment.getValue()));
    }

    void unacknowledge(@Nullable Resource owner, ClusterAlarm alarm) {
        actions().unacknowledgeFor(owner, alarm.name());
        view.refresh();
    }

    /**
     * Opens the dialog for a new silence.
     *
     * @param selected the name of the alarm that is selected at first; empty for all alarms
     * @param places the suggested places; a single one is selected, so that no other is silenced by
     *     accident
     */
    void silence(String selected, List<String> places) {
        ComboBox<String> name =
                new ComboBox<>(
                        view.getTranslation("alarm.name"),
                        Stream.concat(
                                        Stream.of(selected, ""),
                                        AlarmCatalog.all().stream().map(AlarmType::name))
                                .distinct()
                                .toList());
        name.setItemLabelGenerator(this::title);
        name.setValue(selected);
        ComboBox<String> of = new ComboBox<>(view.getTranslation("alarm.place"), places);
        of.setHelperText(view.getTranslation("alarm.place.help"));
        of.setClearButtonVisible(true);
        of.addCustomValueSetListener(event -> of.setValue(event.getDetail()));
        if (places.size() == 1) {
            of.setValue(places.getFirst());
        }
        Select<Integer> minutes = new Select<>();
        minutes.setLabel(view.getTranslation("alarm.duration"));
        minutes.setItems(MINUTES);
        minutes.setItemLabelGenerator(each -> Formats.duration(TimeUnit.MINUTES.toMillis(each)));
        minutes.setValue(60);
        TextField comment = comment();
        new Form(view, view.getTranslation("button.add-silence"))
                .with(
                        new Paragraph(view.getTranslation("alarm.silence.effect")),
                        name,
                        of,
                        minutes,
                        comment)
                .open(
                        "button.silence-alarm",
                        () ->
                                actions()
                                        .silence(
                                                name.getOptionalValue().orElse(""),
                                                of.getOptionalValue().orElse(""),
                                                minutes.getValue(),
                                                comment.getValue()));
    }

    /** Returns an alarm's title, where the empty name stands for all alarms. */
    String title(String name) {
        return name.isEmpty()
                ? view.getTranslation("alarm.all")
                : AlarmCatalog.named(name).in(UI.getCurrent().getLocale()).title();
    }

    private TextField comment() {
        TextField comment = new TextField(view.getTranslation("alarm.comment"));
        comment.setId("comment");
        return comment;
    }

    private AlarmActions actions() {
        return view.operator().feature(AlarmActions.class);
    }
}
