package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.datetimepicker.DateTimePicker;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.QueryParameters;
import com.vaadin.flow.router.Route;

import io.waystation.management.connect.ConsumerGroup;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.OffsetMove;
import io.waystation.management.messaging.QueueProgress;
import io.waystation.management.messaging.ResetTarget;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;
import io.waystation.webapp.ui.Rows;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;

/** Consumer groups, and how far they are. */
@Route(value = "groups", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.MESSAGING,
        order = 20,
        icon = VaadinIcon.GROUP,
        title = "groups.title")
public final class GroupsView extends ConsoleView {

    private static final long serialVersionUID = 1;

    private static final int RETRIES = 16;

    private final Rows<ConsumerGroup> rows = new Rows<>(ConsumerGroup::name);
    private final Grid<ConsumerGroup> grid = new Grid<>(rows);
    private final Grid<QueueProgress> queues = new Grid<>();
    private final Paragraph members = new Paragraph();

    public GroupsView() {
        super("groups.title");
        grid.setId("groups");
        grid.addColumn(ConsumerGroup::name).setHeader(getTranslation("groups.name"));
        grid.addColumn(ConsumerGroup::retriesMax).setHeader(getTranslation("groups.retries"));
        new TrafficColumns<>(
                        grid,
                        ConsumerGroup::name,
                        (operator, names) -> operator.groups().loads(names))
                .show(getTranslation("groups.lag"), getTranslation("groups.perSecond"));
        grid.addSelectionListener(event -> attempt(this::showProgress));
        queues.setId("progress");
        queues.addColumn(QueueProgress::topic).setHeader(getTranslation("topics.name"));
        queues.addColumn(queue -> queue.brokerGroup() + "/" + queue.queue())
                .setHeader(getTranslation("groups.queue"));
        queues.addColumn(QueueProgress::committed).setHeader(getTranslation("groups.committed"));
        queues.addColumn(QueueProgress::next).setHeader(getTranslation("groups.next"));
        queues.addColumn(QueueProgress::lag).setHeader(getTranslation("groups.lag"));
        members.setId("members");
        addToBar(rows.filter(getTranslation("filter.name")));
        action(ConsumerGroups.CREATE_GROUP, "create-group", this::create);
        action(
                ConsumerGroups.RESET_OFFSETS,
                "reset-offsets",
                () -> withChosen(rows.chosenIn(grid), this::reset));
        action(
                Messages.SEE_MESSAGES,
                "dead-letters",
                () -> withChosen(rows.chosenIn(grid), this::showDeadLetters));
        action(
                ConsumerGroups.DELETE_GROUP,
                "delete-group",
                () -> withChosen(rows.chosenIn(grid), this::delete));
        add(grid, members, queues);
    }

    private void create() {
        TextField name = new TextField(getTranslation("groups.name"));
        name.setId("group-name");
        IntegerField retries = new IntegerField(getTranslation("groups.retries"));
        retries.setValue(RETRIES);
        new Form(this, getTranslation("button.create-group"))
                .with(name, retries)
                .open(
                        "button.save",
                        () ->
                                operator()
                                        .groups()
                                        .create(
                                                name.getValue().strip(),
                                                retries.getOptionalValue().orElse(-1)));
    }

    private void showDeadLetters(ConsumerGroup group) {
        UI.getCurrent()
                .navigate(
                        MessagesView.class,
                        QueryParameters.of(MessagesView.TOPIC, group.deadLetters()));
    }

    private void delete(ConsumerGroup group) {
        confirm(
                getTranslation("groups.delete", group.name()),
                getTranslation("groups.deleted"),
                () -> {
                    operator().groups().delete(group.name());
                    refresh();
                });
    }

    private void reset(ConsumerGroup group) {
        TextField topic = new TextField(getTranslation("topics.name"));
        topic.setId("reset-topic");
        Select<ResetTarget.Kind> kind = new Select<>();
        kind.setId("reset-kind");
        kind.setLabel(getTranslation("groups.to"));
        kind.setItems(ResetTarget.Kind.values());
        kind.setItemLabelGenerator(to -> getTranslation("groups.to." + to));
        kind.setValue(ResetTarget.Kind.START);
        DateTimePicker time = new DateTimePicker(getTranslation("groups.time"));
        time.setVisible(false);
        time.setValue(LocalDateTime.now(ZoneId.systemDefault()).withNano(0));
        kind.addValueChangeListener(
                event -> time.setVisible(event.getValue() == ResetTarget.Kind.TIME));
        new Form(this, getTranslation("button.reset-offsets"))
                .with(topic, kind, time)
                .open(
                        "button.preview",
                        () -> {
                            long atMs =
                                    time.getValue()
                                            .atZone(ZoneId.systemDefault())
                                            .toInstant()
                                            .toEpochMilli();
                            ResetTarget target = new ResetTarget(kind.getValue(), atMs);
                            preview(
                                    group,
                                    operator()
                                            .groups()
                                            .previewReset(
                                                    group.name(),
                                                    topic.getValue().strip(),
                                                    target));
                        });
    }

    private void preview(ConsumerGroup group, List<OffsetMove> moves) {
        Grid<OffsetMove> preview = new Grid<>();
        preview.setId("preview");
        preview.addColumn(move -> move.brokerGroup() + "/" + move.queue())
                .setHeader(getTranslation("groups.queue"));
        preview.addColumn(move -> move.from() < 0 ? "–" : Long.toString(move.from()))
                .setHeader(getTranslation("groups.from"));
        preview.addColumn(OffsetMove::to).setHeader(getTranslation("groups.to"));
        preview.addColumn(OffsetMove::skipped).setHeader(getTranslation("groups.skipped"));
        preview.setItems(moves);
        preview.setAllRowsVisible(true);
        new Form(this, getTranslation("groups.preview", group.name()))
                .with(preview, new Paragraph(getTranslation("groups.previewHelp")))
                .open("button.reset-offsets", () -> operator().groups().reset(group.name(), moves));
    }

    private void showProgress() {
        rows.chosenIn(grid)
                .ifPresentOrElse(
                        this::showProgress,
                        () -> {
                            queues.setItems(List.of());
                            members.setText("");
                        });
    }

    private void showProgress(ConsumerGroup group) {
        List<String> connected = operator().groups().members(group.name());
        queues.setItems(operator().groups().progress(group.name()));
        members.setText(
                getTranslation("groups.connected", connected.size())
                        + " "
                        + String.join(", ", connected));
    }

    @Override
    public void refresh() {
        rows.show(operator().groups().list());
        showProgress();
    }
}
