package io.waystation.webapp.ui.messaging;

import io.waystation.management.monitoring.metrics.History;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.DeliverySettings;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.browse.DeadLetterSelection;
import io.waystation.management.messaging.browse.DeadLetters;
import io.waystation.management.messaging.undelete.DeletedObject;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

/** The list of consumer groups. */
@Route(value = "groups", layout = MainLayout.class)
public final class GroupsView extends ConsoleView {
    private static final long serialVersionUID = 1;

    private final Rows<ConsumerGroup> rows = new Rows<>(ConsumerGroup::name);
    private final DataGrid<ConsumerGroup> grid = new DataGrid<>(rows);
    private final TrafficColumns<ConsumerGroup> traffic =
            new TrafficColumns<>(
                    grid, ConsumerGroup::name, (operator, names) -> operator.feature(ConsumerGroups.class).loads(names));

    private final transient DeadLetterColumn deadLetters = new DeadLetterColumn(grid);

    public GroupsView() {
        super("groups.title");
        grid.setId("groups");
        grid.whenEmpty("groups.empty");
        grid.link("groups.name", ConsumerGroup::name, Links::consumerGroup).setFlexGrow(3);
        traffic.addColumns("groups.lag", "groups.perSecond");
        deadLetters.addColumn();
        grid.number("groups.retries", group -> (long) group.retriesMax());
        DeletedDialog.addTo(this, DeletedObject.Kind.GROUP);
        action(ConsumerGroups.CREATE_GROUP, "create-group", this::create)
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        new RowActions<ConsumerGroup>(this)
                .add(
                        Messages.SEE_MESSAGES,
                        "dead-letters",
                        group -> Links.open(Links.messages(group.deadLetters())))
                .add(
                        DeadLetters.REDELIVER_DEAD_LETTERS,
                        "redeliver",
                        group -> RedeliveryDialog.open(this, group.name(), DeadLetterSelection.ALL))
                .addToMenu(
                        ConsumerGroups.RESET_OFFSETS,
                        "reset-offsets",
                        group -> new OffsetResetForm(this, group.name()).open())
                .addToMenu(ConsumerGroups.CHANGE_GROUP, "change-group", this::change)
                .addToMenu(ConsumerGroups.DELETE_GROUP, "delete-group", this::delete)
                .appendTo(grid, rows);
        add(new PartialFiguresNotice(), grid);
    }

    private void create() {
        TextField name = new TextField(getTranslation("groups.name"));
        name.setId("group-name");
        DeliveryFields fields = new DeliveryFields(this, DeliverySettings.DEFAULT);
        fields.addTo(new Form(this, getTranslation("button.create-group")).with(name))
                .check(
                        name,
                        () -> ConsumerGroup.isValidName(name.getValue().strip()),
                        "field.name",
                        ConsumerGroup.NAME_CHARS_MAX)
                .check(name, () -> rows.find(name.getValue().strip()).isEmpty(), "field.exists")
                .open(
                        "button.save",
                        () -> operator().feature(ConsumerGroups.class).create(name.getValue().strip(), fields.value()));
    }

    private void change(ConsumerGroup group) {
        DeliveryFields fields = new DeliveryFields(this, DeliverySettings.of(group));
        fields.addTo(new Form(this, getTranslation("groups.change", group.name())))
                .open("button.save", () -> operator().feature(ConsumerGroups.class).change(group, fields.value()));
    }

    private void delete(ConsumerGroup group) {
        confirm(
                getTranslation("groups.delete", group.name()),
                DeletedDialog.withUndoNotice(
                        this, DeletedObject.Kind.GROUP, getTranslation("groups.deleted")),
                () -> {
                    operator().feature(ConsumerGroups.class).delete(group.name());
                    refresh();
                });
    }

    @Override
    public void refresh() {
        traffic.update(operator().feature(History.class).groupLoads().all());
        rows.show(operator().feature(ConsumerGroups.class).list());
        deadLetters.refresh(operator());
    }
}
