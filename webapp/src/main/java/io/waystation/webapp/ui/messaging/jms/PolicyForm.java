package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.AbstractField;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.formlayout.FormLayout;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.value.ValueChangeMode;

import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsPolicies;
import io.waystation.management.messaging.jms.JmsPolicy;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A dialog that edits a JMS policy, and lists the destinations that its pattern matches. */
final class PolicyForm {

    private static final String EXPIRY_QUEUE = "expiryQueue";

    private final ConsoleView view;
    private final TextField pattern;
    private final Map<String, AbstractField<?, String>> fields = new LinkedHashMap<>();
    private final Checkbox discardsExpired = new Checkbox();
    private final Span matchCount = new Span();
    private final DataGrid<JmsDestination> matches = new DataGrid<>();

    PolicyForm(ConsoleView view) {
        this.view = view;
        pattern = Inputs.text(view, "pattern");
        pattern.setHelperText(view.getTranslation("jms.patternHelp"));
        JmsPolicy.builtIn().forEach((name, value) -> fields.put(name, field(name, value)));
        discardsExpired.setLabel(view.getTranslation("jms.discardExpired"));
        discardsExpired.addValueChangeListener(event ->
                Objects.requireNonNull(fields.get(EXPIRY_QUEUE)).setEnabled(!event.getValue()));
        matchCount.setId("match-count");
        matches.setId("matches");
        matches.setHeight("9rem");
        matches.whenEmpty("jms.noMatches");
        matches.text("jms.name", JmsDestination::name);
        matches.text("jms.kind", each -> view.getTranslation("jms." + each.kind()));
        matches.number("jms.depth", JmsDestination::depth);
    }

    private AbstractField<?, String> field(String name, String builtIn) {
        List<String> choices = JmsPolicy.choicesOf(name);
        if (choices.isEmpty()) {
            TextField field = Inputs.setting(view, name);
            field.setHelperText(view.getTranslation("jms.builtIn", Formats.orNone(builtIn)));
            return field;
        }
        Select<String> select = new Select<>();
        select.setId(name);
        select.setLabel(view.getTranslation("jms.setting." + name));
        select.setItems(Stream.concat(Stream.of(""), choices.stream()).toList());
        select.setItemLabelGenerator(this::label);
        select.setValue("");
        select.setHelperText(view.getTranslation("jms.builtIn", label(builtIn)));
        return select;
    }

    private String label(String choice) {
        return view.getTranslation(choice.isEmpty() ? "jms.notSet" : "jms.choice." + choice);
    }

    void create() {
        pattern.addValueChangeListener(event -> {
            pattern.setInvalid(false);
            matches.setItems(List.of());
            matchCount.setText("");
            if (!pattern.isEmpty()) {
                view.attemptIn(pattern, this::preview);
            }
        });
        pattern.setValueChangeMode(ValueChangeMode.LAZY);
        Set<String> taken =
                view.operator().feature(JmsPolicies.class).list().stream()
                        .map(JmsPolicy::pattern)
                        .collect(Collectors.toSet());
        form("button.jms-create-policy")
                .check(
                        pattern,
                        () -> !taken.contains(pattern.getValue().strip()),
                        "jms.patternTaken")
                .open("button.save", this::save);
    }

    void edit(JmsPolicy policy) {
        previewOf(policy);
        fields.forEach((name, field) -> field.setValue(policy.settings().getOrDefault(name, "")));
        discardsExpired.setValue("".equals(policy.settings().get(EXPIRY_QUEUE)));
        form("jms.editPolicy").open("button.save", this::save);
    }

    void showMatches(JmsPolicy policy) {
        previewOf(policy);
        matches.setHeight("20rem");
        new Form(view, policy.pattern()).wide().with(matchCount, matches).show("button.close");
    }

    private void previewOf(JmsPolicy policy) {
        pattern.setValue(policy.pattern());
        pattern.setReadOnly(true);
        preview();
    }

    private Form form(String titleKey) {
        FormLayout layout = new FormLayout(pattern);
        layout.setResponsiveSteps(
                new FormLayout.ResponsiveStep("0", 1), new FormLayout.ResponsiveStep("40rem", 4));
        layout.setColspan(pattern, 4);
        fields.values().forEach(layout::add);
        layout.add(discardsExpired, 2);
        return new Form(view, view.getTranslation(titleKey))
                .extraWide()
                .with(layout, matchCount, matches)
                .require(pattern);
    }

    /** A stored pattern may start or end with a space, so only typed text is stripped. */
    private String pattern() {
        return pattern.isReadOnly() ? pattern.getValue() : pattern.getValue().strip();
    }

    private void preview() {
        List<JmsDestination> found = view.operator().feature(JmsPolicies.class).matching(pattern());
        matches.setItems(found);
        matchCount.setText(view.getTranslation("jms.matchCount", found.size()));
    }

    private void save() {
        Map<String, String> settings = new LinkedHashMap<>();
        fields.forEach((name, field) -> {
            if (!field.getValue().isBlank()) {
                settings.put(name, field.getValue().strip());
            }
        });
        if (discardsExpired.getValue()) {
            settings.put(EXPIRY_QUEUE, "");
        }
        view.operator().feature(JmsPolicies.class).put(pattern(), settings);
    }
}
