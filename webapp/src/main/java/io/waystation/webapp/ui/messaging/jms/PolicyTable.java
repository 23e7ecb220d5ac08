package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.grid.GridVariant;

import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsPolicies;
import io.waystation.management.messaging.jms.JmsPolicy;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.RowActions;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The JMS policies, the most specific pattern first. */
final class PolicyTable extends JmsTable<JmsPolicy> {

    PolicyTable(ConsoleView view) {
        super(view, "policies", JmsPolicy::pattern);
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.text("jms.pattern", this::title).setFlexGrow(0);
        grid.text("jms.settings", this::describe).setAutoWidth(false);
        new RowActions<JmsPolicy>(view)
                .add(
                        JmsManagement.SEE_JMS,
                        "jms-matches",
                        policy -> new PolicyForm(view).showMatches(policy))
                .add(
                        JmsPolicies.PUT_JMS_POLICY,
                        "jms-edit",
                        policy -> new PolicyForm(view).edit(policy))
                .add(
                        JmsPolicies.DELETE_JMS_POLICY,
                        "jms-delete",
                        policy -> !policy.settings().isEmpty(),
                        this::delete)
                .appendTo(grid, rows);
    }

    /**
     * Adds a row for the cluster's defaults if they have no policy yet, so that they can be set.
     */
    static List<JmsPolicy> withDefaults(List<JmsPolicy> policies) {
        return policies.stream().anyMatch(PolicyTable::isDefaults)
                ? policies
                : Stream.concat(
                                policies.stream(),
                                Stream.of(new JmsPolicy(JmsPolicy.DEFAULTS_PATTERN, Map.of())))
                        .toList();
    }

    private static boolean isDefaults(JmsPolicy policy) {
        return policy.pattern().equals(JmsPolicy.DEFAULTS_PATTERN);
    }

    private String title(JmsPolicy policy) {
        return isDefaults(policy) ? view.getTranslation("jms.clusterDefaults") : policy.pattern();
    }

    private String describe(JmsPolicy policy) {
        return policy.settings().isEmpty()
                ? view.getTranslation("jms.source.default")
                : policy.settings().entrySet().stream()
                        .map(each ->
                                each.getKey()
                                        + "="
                                        + Formats.setting(each.getKey(), each.getValue()))
                        .collect(Collectors.joining(", "));
    }

    private void delete(JmsPolicy policy) {
        confirm(
                "jms-delete",
                view.getTranslation("jms.delete", title(policy)),
                view.getTranslation("jms.deletePolicyHelp"),
                () -> view.operator().feature(JmsPolicies.class).delete(policy.pattern()));
    }
}
