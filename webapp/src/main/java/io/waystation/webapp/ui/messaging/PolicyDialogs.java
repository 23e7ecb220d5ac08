package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.formlayout.FormLayout;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.internal.call.PolicyCalls;
import io.waystation.management.messaging.retention.PolicyStatus;
import io.waystation.management.messaging.retention.RetentionEffect;
import io.waystation.management.messaging.retention.TopicRetentionActions;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The dialogs that preview and change topic policies. Callers must hold the session lock. */
record PolicyDialogs(ConsoleView view) {
    private static final int NAMED_MAX = 5;

    /** Returns the sentences that say which messages a change deletes. */
    String describe(RetentionEffect effect) {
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

    /** Opens the form for a pattern, which need not have a policy yet; empty for a new one. */
    void edit(String existing) {
        Map<String, String> limits = find(existing).map(PolicyStatus::limits).orElse(Map.of());
        TextField pattern = field("pattern", existing);
        pattern.setReadOnly(!existing.isEmpty());
        Map<String, TextField> fields = new LinkedHashMap<>();
        PolicyStatus.LIMIT_NAMES.forEach(
                name -> fields.put(name, field(name, limits.getOrDefault(name, ""))));
        new Form(view, view.getTranslation("retention.policy"))
                .wide()
                .with(pattern, new FormLayout(fields.values().toArray(TextField[]::new)))
                .require(pattern)
                .check(
                        pattern,
                        () -> pattern.isReadOnly() || find(pattern.getValue().strip()).isEmpty(),
                        "field.exists")
                .open("retention.preview", () -> save(pattern.getValue().strip(), fields));
    }

    private TextField field(String name, String value) {
        TextField field = new TextField(view.getTranslation("retention." + name));
        field.setId("retention-" + name);
        field.setHelperText(view.getTranslation("retention.help." + name));
        field.setValue(value);
        return field;
    }

    private void save(String pattern, Map<String, TextField> fields) {
        Map<String, String> limits = new TreeMap<>();
        Map<String, String> stored = find(pattern).map(PolicyStatus::limits).orElse(Map.of());
        fields.forEach((name, field) -> {
            // A limit that is left alone stays in force, also if it comes from a wider
            // policy.
            if (!field.getValue().equals(stored.getOrDefault(name, ""))) {
                limits.put(name, field.getValue());
            }
        });
        RetentionEffect effect =
                view.operator()
                        .feature(TopicRetentionActions.class)
                        .put(pattern, limits, true, false);
        view.confirm(
                "save",
                view.getTranslation("retention.save", pattern),
                consequence(effect),
                () -> {
                    view.operator()
                            .feature(TopicRetentionActions.class)
                            .put(pattern, limits, false, effect.needsConsent());
                    view.refresh();
                });
    }

    void delete(String pattern) {
        RetentionEffect effect =
                view.operator().feature(TopicRetentionActions.class).delete(pattern, true, false);
        view.confirm(
                "delete-topic-policy",
                view.getTranslation("retention.delete", pattern),
                consequence(effect),
                () -> {
                    view.operator()
                            .feature(TopicRetentionActions.class)
                            .delete(pattern, false, effect.needsConsent());
                    view.refresh();
                });
    }

    private String consequence(RetentionEffect effect) {
        List<String> sentences = new ArrayList<>();
        sentences.add(view.getTranslation("retention.matches", effect.topics()));
        for (PolicyCalls.LimitChange change : effect.limits()) {
            sentences.add(
                    view.getTranslation(
                            "retention.limits",
                            names(change.topics()),
                            change.before(),
                            change.after()));
        }
        String deleted = describe(effect);
        sentences.add(
                effect.messages() == 0 ? deleted : view.getTranslation("undelete.never", deleted));
        if (!effect.refused().isEmpty()) {
            sentences.add(view.getTranslation("retention.refused", names(effect.refused())));
        }
        if (!effect.unseenReaders().isEmpty()) {
            sentences.add(
                    view.getTranslation(
                            "retention.unseen", String.join(", ", effect.unseenReaders())));
        }
        return String.join(" ", sentences);
    }

    private String names(List<String> topics) {
        String first = String.join(", ", topics.subList(0, Math.min(topics.size(), NAMED_MAX)));
        return topics.size() > NAMED_MAX
                ? view.getTranslation("retention.andMore", first, topics.size() - NAMED_MAX)
                : first;
    }

    private Optional<PolicyStatus> find(String pattern) {
        return view.operator().feature(TopicRetentionActions.class).policies().stream()
                .filter(policy -> policy.pattern().equals(pattern))
                .findFirst();
    }
}
