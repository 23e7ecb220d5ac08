package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.core.connect.Load;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.DeliverySettings;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.browse.DeadLetterSelection;
import io.waystation.management.messaging.browse.DeadLetters;
import io.waystation.management.monitoring.metrics.ConsumerHealth;
import io.waystation.management.monitoring.metrics.History;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LongList;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The list of consumer groups, the worst first. */
@Route(value = "groups", layout = MainLayout.class)
public final class GroupsView extends ConsoleView {
    private static final long serialVersionUID = 1;

    private final Rows<ConsumerGroup> rows = new Rows<>(ConsumerGroup::name);
    private final DataGrid<ConsumerGroup> grid = new DataGrid<>(rows);
    private final VisibleFigures<ConsumerGroup, GroupFigures> figures =
            new VisibleFigures<>(
                    grid, ConsumerGroup::name, GroupFigures.UNKNOWN, GroupFigures::read);
    private final transient DeadLetterColumn deadLetters = new DeadLetterColumn(grid);

    public GroupsView() {
        super("groups.title");
        grid.setId("groups");
        grid.whenEmpty("groups.empty");
        grid.link("groups.name", ConsumerGroup::name, Links::consumerGroup).setFlexGrow(3);
        grid.number("groups.members", group -> figures.of(group).members());
        grid.total(
                "groups.lag",
                group -> figures.of(group).load().messages(),
                group -> figures.of(group).load().isComplete());
        grid.quantity("groups.lagTime", group -> figures.of(group).delayMs(), Formats::duration);
        grid.quantity(
                "groups.perSecond",
                group -> figures.of(group).load().perSecond(),
                Formats::decimal);
        deadLetters.addColumn();
        grid.number("groups.retries", group -> (long) group.retriesMax());
        LongList.configure(grid, rows);
        DeletedDialog.addTo(this, DeletedObject.Kind.GROUP);
        action(ConsumerGroups.CREATE_GROUP, "create-group", this::create)
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        new RowActions<ConsumerGroup>(this)
                .addToMenu(
                        Messages.SEE_MESSAGES,
                        "dead-letters",
                        group -> Links.open(Links.messages(group.deadLetters())))
                .add(
                        DeadLetters.REDELIVER_DEAD_LETTERS,
                        "redeliver",
                        group -> deadLetters.pending(group) > 0,
                        group -> RedeliveryDialog.open(this, group.name(), DeadLetterSelection.ALL))
                .addToMenu(
                        ConsumerGroups.RESET_OFFSETS,
                        "reset-offsets",
                        group -> new OffsetResetForm(this, group.name()).open())
                .addToMenu(
                        ConsumerGroups.CHANGE_GROUP, "change-group", new GroupDialogs(this)::change)
                .addToMenu(
                        ConsumerGroups.DELETE_GROUP,
                        "delete-group",
                        group -> new GroupDialogs(this).delete(group, this::refresh))
                .appendTo(grid, rows);
        add(new PartialFiguresNotice(this), grid);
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
                        () ->
                                operator()
                                        .feature(ConsumerGroups.class)
                                        .create(name.getValue().strip(), fields.value()));
    }

    @Override
    public void refresh() {
        History history = operator().feature(History.class);
        Map<String, Load> loads = history.groupLoads().all();
        Optional<Map<String, ConsumerHealth>> health = history.consumers();
        List<ConsumerGroup> groups = operator().feature(ConsumerGroups.class).list();
        Map<String, GroupFigures> sampled =
                groups.stream()
                        .map(ConsumerGroup::name)
                        .collect(
                                Collectors.toMap(
                                        name -> name,
                                        name -> GroupFigures.of(name, loads, Map.of(), health)));
        figures.update(sampled);
        rows.show(
                groups.stream()
                        .sorted(Comparator.comparing(figures::of, GroupFigures.WORST_FIRST))
                        .toList());
        deadLetters.refresh(operator());
    }
}
