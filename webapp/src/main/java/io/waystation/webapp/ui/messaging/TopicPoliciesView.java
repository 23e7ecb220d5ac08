package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.management.messaging.retention.PolicyStatus;
import io.waystation.management.messaging.retention.TopicRetentionActions;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.cluster.settings.RetentionLimitsPanel;

import java.util.List;

/** Manages the limits of broker groups, and the policies of topics. Every change is previewed. */
@Route(value = Links.TOPIC_POLICIES, layout = MainLayout.class)
public final class TopicPoliciesView extends LiveView<TopicPoliciesView.Data> {
    private static final long serialVersionUID = 1;

    record Data(List<PolicyStatus> policies, RetentionLimitsPanel.Data limits) {}

    private final RetentionLimitsPanel limits = new RetentionLimitsPanel(this);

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
        PolicyDialogs dialogs = new PolicyDialogs(this);
        action(TopicRetentionActions.PUT_TOPIC_POLICY, "add-topic-policy", () -> dialogs.edit(""))
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        new RowActions<PolicyStatus>(this)
                .add(
                        TopicRetentionActions.PUT_TOPIC_POLICY,
                        "change-topic-policy",
                        row -> dialogs.edit(row.pattern()))
                .add(
                        TopicRetentionActions.DELETE_TOPIC_POLICY,
                        "delete-topic-policy",
                        row -> dialogs.delete(row.pattern()))
                .appendTo(grid, rows);
        add(
                new Panel(
                        getTranslation("retention.policies"),
                        new Paragraph(getTranslation("retention.scope")),
                        grid),
                new Panel(getTranslation("retention.groupLimits"), limits));
    }

    private Span state(PolicyStatus row) {
        return row.pendingIn().isEmpty()
                ? Status.OK.badge(getTranslation("retention.inForce"))
                : Status.WARNING.badge(
                        getTranslation("retention.pending", String.join(", ", row.pendingIn())));
    }

    @Override
    public Data fetch(Operator operator) {
        return new Data(
                operator.feature(TopicRetentionActions.class).policies(), limits.fetch(operator));
    }

    @Override
    public void show(Data data) {
        rows.show(data.policies);
        limits.show(data.limits);
    }
}
