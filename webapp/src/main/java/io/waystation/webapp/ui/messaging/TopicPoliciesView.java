package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.formlayout.FormLayout;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.messaging.retention.PolicyStatus;
import io.waystation.management.messaging.retention.RetentionEffect;
import io.waystation.management.messaging.retention.TopicRetentionActions;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Manages the retention and storage quotas of topics. Every change is previewed. */
@Route(value = Links.TOPIC_POLICIES, layout = MainLayout.class)
public final class TopicPoliciesView extends LiveView<List<PolicyStatus>> {
    private static final long serialVersionUID = 1;
    private static final int NAMED_MAX = 5;

    private final Rows<PolicyStatus> rows = new Rows<>(PolicyStatus::pattern);

    public TopicPoliciesView() {
        super("retention.title");
        DataGrid<PolicyStatus> grid = new DataGrid<>(rows);
        grid.setId("policies");
        grid.whenEmpty("retention.empty");
        grid.text("retention.pattern", PolicyStatus::pattern);
        grid.text("retention.age", row -> Formats.orNone(row.age()));
        grid.text("retention.size", row -> Formats.orNone(row.size()));
        grid.text("retention.untilConsumed", row -> Formats.orNone(row.untilConsumed()));
        grid.text("retention.quota", row -> Formats.orNone(row.quota()));
        grid.text(
                "retention.changedBy",
                row ->
                        row.changedAtMs() == 0
                                ? getTranslation("retention.default")
                                : row.changedBy());
        grid.badge("quotas.state", this::state);
        autoSizeColumns(grid);
        action(TopicRetentionActions.PUT_TOPIC_POLICY, "add-topic-policy", () -> edit("", Map.of()))
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        new RowActions<PolicyStatus>(this)
                .add(
                        TopicRetentionActions.PUT_TOPIC_POLICY,
                        "change-topic-policy",
                        row -> edit(row.pattern(), row.limits()))
                .add(
                        TopicRetentionActions.DELETE_TOPIC_POLICY,
                        "delete-topic-policy",
                        row -> delete(row.pattern()))
                .appendTo(grid, rows);
        add(new Paragraph(getTranslation("retention.scope")), grid);
    }

    /** Returns the sentences that say which messages a change deletes. */
    static String describe(ConsoleView view, RetentionEffect effect) {
        if (effect.messages() == 0) {
            return view.getTranslation("retention.deletesNothing");
        }
        String text =
                view.getTranslation(
                        "retention.deletes",
                        effect.messages(),
                        Formats.bytes(effect.bytes()),
                        effect.unread());
        return effect.unreadBy().isEmpty()
                ? text
                : text
                        + " "
                        + view.getTranslation(
                                "retention.unreadBy", String.join(", ", effect.unreadBy()));
    }

    private Span state(PolicyStatus row) {
        return row.pendingIn().isEmpty()
                ? Status.OK.badge(getTranslation("retention.inForce"))
                : Status.WARNING.badge(
                        getTranslation("retention.pending", String.join(", ", row.pendingIn())));
    }

    private void edit(String existing, Map<String, String> limits) {
        TextField pattern = field("pattern", existing);
        pattern.setReadOnly(!existing.isEmpty());
        Map<String, TextField> fields = new LinkedHashMap<>();
        PolicyStatus.LIMIT_NAMES.forEach(
                name -> fields.put(name, field(name, limits.getOrDefault(name, ""))));
        new Form(this, getTranslation("retention.policy"))
                .wide()
                .with(pattern, new FormLayout(fields.values().toArray(TextField[]::new)))
                .require(pattern)
                .check(
                        pattern,
                        () ->
                                pattern.isReadOnly()
                                        || rows.find(pattern.getValue().strip()).isEmpty(),
                        "field.exists")
                .open("retention.preview", () -> save(pattern.getValue().strip(), fields));
    }

    private TextField field(String name, String value) {
        TextField field = new TextField(getTranslation("retention." + name));
        field.setId("retention-" + name);
        field.setHelperText(getTranslation("retention.help." + name));
        field.setValue(value);
        return field;
    }

    private void save(String pattern, Map<String, TextField> fields) {
        Map<String, String> limits = new TreeMap<>();
        Map<String, String> stored = rows.find(pattern).map(PolicyStatus::limits).orElse(Map.of());
        fields.forEach(
                (name, field) -> {
                    // A limit that is left alone stays in force, also if it comes from a wider
                    // policy.
                    if (!field.getValue().equals(stored.getOrDefault(name, ""))) {
                        limits.put(name, field.getValue());
                    }
                });
        RetentionEffect effect = operator().feature(TopicRetentionActions.class).put(pattern, limits, true, false);
        confirm(
                getTranslation("retention.save", pattern),
                consequence(effect),
                () -> {
                    operator().feature(TopicRetentionActions.class).put(pattern, limits, false, effect.needsConsent());
                    refresh();
                });
    }

    private void delete(String pattern) {
        RetentionEffect effect = operator().feature(TopicRetentionActions.class).delete(pattern, true, false);
        confirm(
                getTranslation("retention.delete", pattern),
                consequence(effect),
                () -> {
                    operator().feature(TopicRetentionActions.class).delete(pattern, false, effect.needsConsent());
                    refresh();
                });
    }

    private String consequence(RetentionEffect effect) {
        List<String> sentences = new ArrayList<>();
        sentences.add(getTranslation("retention.matches", effect.topics()));
        for (RetentionEffect.LimitChange change : effect.limits()) {
            sentences.add(
                    getTranslation(
                            "retention.limits",
                            names(change.topics()),
                            change.before(),
                            change.after()));
        }
        sentences.add(describe(this, effect));
        if (!effect.refused().isEmpty()) {
            sentences.add(getTranslation("retention.refused", names(effect.refused())));
        }
        if (!effect.unseenReaders().isEmpty()) {
            sentences.add(
                    getTranslation("retention.unseen", String.join(", ", effect.unseenReaders())));
        }
        return String.join(" ", sentences);
    }

    private String names(List<String> topics) {
        String first = String.join(", ", topics.subList(0, Math.min(topics.size(), NAMED_MAX)));
        return topics.size() > NAMED_MAX
                ? getTranslation("retention.andMore", first, topics.size() - NAMED_MAX)
                : first;
    }

    @Override
    public List<PolicyStatus> fetch(Operator operator) {
        return operator.feature(TopicRetentionActions.class).policies();
    }

    @Override
    public void show(List<PolicyStatus> policies) {
        rows.show(policies);
    }
}
