package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.Focusable;
import com.vaadin.flow.component.HasHelper;
import com.vaadin.flow.component.HasLabel;
import com.vaadin.flow.component.HasPlaceholder;
import com.vaadin.flow.component.HasValidation;
import com.vaadin.flow.component.HasValue;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.cluster.settings.Declaration;
import io.waystation.management.cluster.settings.SettingState;
import io.waystation.management.cluster.settings.SettingState.State;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A dialog that is generated from the declarations of one section, so that settings which depend on
 * each other change together. Callers must hold the session lock.
 */
final class SettingsForm {
    private final Form form;
    private final boolean isOfGroups;
    private final SettingState chosen;
    private final Div fields = new Div();
    private final List<Consumer<Map<String, String>>> collectors = new ArrayList<>();

    /**
     * Creates the dialog.
     *
     * @param target names the nodes or groups whose settings change
     * @param chosen the setting that gets the focus
     */
    SettingsForm(ConsoleView view, String target, SettingState chosen, boolean isOfGroups) {
        this.chosen = chosen;
        this.isOfGroups = isOfGroups;
        fields.addClassName("setting-fields");
        form =
                new Form(view, SettingTexts.section(chosen.declaration()) + " – " + target)
                        .extraWide()
                        .with(fields);
    }

    /**
     * Opens the dialog.
     *
     * @param preview receives the input of the fields that the user has changed, by key
     */
    void open(List<SettingState> settings, Consumer<Map<String, String>> preview) {
        for (SettingState setting : settings) {
            if (setting.declaration().choices().isEmpty()) {
                add(setting, new TextField());
            } else {
                add(setting, choice(setting.declaration()));
            }
        }
        form.open(
                "button.preview",
                () -> {
                    Map<String, String> changes = new TreeMap<>();
                    collectors.forEach(collector -> collector.accept(changes));
                    if (!changes.isEmpty()) {
                        preview.accept(changes);
                    }
                });
    }

    private Select<String> choice(Declaration setting) {
        List<String> items = new ArrayList<>(setting.choices());
        if (isOfGroups) {
            items.addFirst("");
        }
        String unset =
                SettingTexts.text("option.unset", SettingTexts.fallback(setting, isOfGroups));
        Select<String> select = new Select<>();
        select.setItemLabelGenerator(item -> item.isEmpty() ? unset : item);
        select.setItems(items);
        return select;
    }

    private <
                    F extends
                            Component & HasValue<?, String> & HasValidation & HasLabel & HasHelper
                                    & HasPlaceholder & Focusable<?>>
            void add(SettingState state, F field) {
        Declaration setting = state.declaration();
        String fallback = SettingTexts.fallback(setting, isOfGroups);
        List<String> saved =
                state.values().stream()
                        .filter(value -> isOfGroups || value.state() != State.UNKNOWN)
                        .map(value ->
                                value.state() == State.SUPERSEDED
                                        ? value.effective()
                                        : value.saved())
                        .distinct()
                        .toList();
        if (saved.size() == 1) {
            field.setValue(setting.readable(saved.getFirst()));
        }
        field.setId("setting-" + setting.key().replace('.', '-'));
        field.setLabel(SettingTexts.label(setting) + " · " + setting.key());
        field.setPlaceholder(saved.size() > 1 ? SettingTexts.text("option.differs") : fallback);
        field.setHelperText(
                String.join(
                        "\n",
                        SettingTexts.description(setting),
                        SettingTexts.text(
                                "option.now",
                                SettingTexts.effective(state).replace("\n", "; "),
                                fallback),
                        setting.choices().isEmpty() ? SettingTexts.validValues(setting) : ""));
        String initial = field.getValue();
        form.check(
                field,
                () -> setting.accepts(input(field)),
                "option.invalid",
                SettingTexts.validValues(setting));
        collectors.add(changes -> {
            if (!Objects.equals(field.getValue(), initial)) {
                changes.put(setting.key(), input(field));
            }
        });
        fields.add(field);
        if (setting.equals(chosen.declaration())) {
            field.focus();
        }
    }

    private static String input(HasValue<?, String> field) {
        return field.getOptionalValue().orElse("").strip();
    }
}
