package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.security.quota.Quota;
import io.waystation.management.security.quota.Quota.Kind;
import io.waystation.management.security.quota.QuotaStatus;
import io.waystation.management.security.quota.Quotas;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.WholeNumberField;

import java.util.List;

/** Manages rate limits and lag thresholds, and shows which limits are slowing clients down. */
@Route(value = "quotas", layout = MainLayout.class)
public final class QuotasView extends LiveView<List<QuotaStatus>> {
    private static final long serialVersionUID = 1;

    private final Rows<QuotaStatus> rows = new Rows<>(row -> row.quota().key());
    private final DataGrid<QuotaStatus> grid = new DataGrid<>(rows);

    public QuotasView() {
        super("quotas.title");
        grid.setId("quotas");
        grid.whenEmpty("quotas.empty");
        grid.text("quotas.kind", row -> getTranslation("quotas.kind." + row.kind()));
        grid.text("quotas.name", QuotaStatus::name);
        grid.text("quotas.topic", QuotaStatus::topic);
        grid.text("quotas.rate", row -> optional(row.messagesPerSecond()));
        grid.badge("quotas.state", this::state);
        grid.number("quotas.delayed", row -> count(row, row.delayed()));
        grid.number("quotas.refused", row -> count(row, row.refused()));
        grid.text("quotas.backlog", row -> optional(row.backlogMessages()));
        grid.text("quotas.delay", row -> optional(row.delaySeconds()));
        autoSizeColumns(grid);
        action(Quotas.PUT_QUOTA, "add-send-quota", () -> create(Kind.SEND))
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        action(Quotas.PUT_QUOTA, "add-consume-quota", () -> create(Kind.CONSUME));
        new RowActions<QuotaStatus>(this)
                .add(Quotas.PUT_QUOTA, "change-quota", row -> edit(row.quota(), "change-quota"))
                .add(Quotas.DELETE_QUOTA, "delete-quota", row -> delete(row.quota()))
                .appendTo(grid, rows);
        add(new Paragraph(getTranslation("quotas.scope")), grid);
    }

    private static String optional(int value) {
        return value == 0 ? "" : Formats.number(value);
    }

    /** Returns -1, which is shown as a dash, if the count lacks a broker group. */
    private static long count(QuotaStatus row, long count) {
        return row.state() == QuotaStatus.State.UNKNOWN ? -1 : count;
    }

    private Span state(QuotaStatus row) {
        Status status =
                switch (row.state()) {
                    case LIMITING -> Status.WARNING;
                    case IDLE -> Status.OK;
                    case UNKNOWN -> Status.NEUTRAL;
                };
        return status.badge(getTranslation("quotas.state." + row.state()));
    }

    private void create(Kind kind) {
        edit(
                new Quota(kind, "", "", 0, 0, 0),
                kind == Kind.SEND ? "add-send-quota" : "add-consume-quota");
    }

    private void edit(Quota quota, String button) {
        Kind kind = quota.kind();
        TextField name = text("quota-name", "quotas.name." + kind, quota.name());
        TextField topic = text("quota-topic", "quotas.topic", quota.topic());
        IntegerField rate = number("quota-rate", "quotas.rate", quota.messagesPerSecond());
        IntegerField backlog = number("quota-backlog", "quotas.backlog", quota.backlogMessages());
        IntegerField delay = number("quota-delay", "quotas.delay", quota.delaySeconds());
        rate.setHelperText(getTranslation("quotas.scope"));
        backlog.setVisible(kind == Kind.CONSUME);
        delay.setVisible(kind == Kind.CONSUME);
        new Form(this, getTranslation("button." + button))
                .with(
                        name,
                        topic,
                        rate,
                        backlog,
                        delay,
                        new Paragraph(getTranslation("quotas.help." + kind)))
                .require(name)
                .require(topic)
                .check(
                        name,
                        () ->
                                name.isReadOnly()
                                        || rows.find(
                                                        Quota.key(
                                                                kind,
                                                                name.getValue().strip(),
                                                                topic.getValue().strip()))
                                                .isEmpty(),
                        "field.exists")
                .requireRange(rate, kind == Kind.SEND ? 1 : 0, Quota.VALUE_MAX)
                .requireRange(backlog, 0, Quota.VALUE_MAX)
                .requireRange(delay, 0, Quota.VALUE_MAX)
                .open(
                        "button.save",
                        () ->
                                operator()
                                        .feature(Quotas.class)
                                        .put(
                                                kind,
                                                name.getValue().strip(),
                                                topic.getValue().strip(),
                                                rate.getValue(),
                                                backlog.getValue(),
                                                delay.getValue()));
    }

    private TextField text(String id, String labelKey, String value) {
        TextField field = new TextField(getTranslation(labelKey));
        field.setId(id);
        field.setValue(value);
        field.setReadOnly(!value.isEmpty());
        return field;
    }

    private IntegerField number(String id, String labelKey, int value) {
        IntegerField field = new WholeNumberField(getTranslation(labelKey));
        field.setId(id);
        field.setValue(value);
        return field;
    }

    private void delete(Quota quota) {
        confirm(
                "delete-quota",
                getTranslation("quotas.delete", quota.name(), quota.topic()),
                getTranslation("quotas.deleted"),
                () -> {
                    operator()
                            .feature(Quotas.class)
                            .delete(quota.kind(), quota.name(), quota.topic());
                    refresh();
                });
    }

    @Override
    public List<QuotaStatus> fetch(Operator operator) {
        return operator.feature(Quotas.class).list();
    }

    @Override
    public void show(List<QuotaStatus> quotas) {
        rows.show(quotas);
    }
}
