package io.waystation.migration.ui;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.router.Route;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.service.Operator;
import io.waystation.migration.MigrationStatus;
import io.waystation.migration.MigrationStatus.ClientState;
import io.waystation.migration.MigrationStatus.TopicState;
import io.waystation.migration.Migrations;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.migration.state.Side;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.util.List;
import java.util.function.Predicate;

/** Shows the topics and clients of the migration, and its next step. */
@Route(value = MigrationView.PATH, layout = MainLayout.class)
public final class MigrationView extends LiveView<MigrationStatus> {
    static final String PATH = "migration";
    private static final long serialVersionUID = 1;

    private final Paragraph step = new Paragraph();
    private final Figures figures = new Figures();
    private final Span settled = figures.figure("migration-settled", "migration.settled");
    private final Span joined = figures.figure("migration-joined", "migration.joined");
    private final Rows<TopicState> topics = new Rows<>(TopicState::topic);
    private final Rows<ClientState> clients =
            new Rows<>(each -> each.kind() + " " + each.group() + " " + each.clientId());
    private final VerticalLayout details = new VerticalLayout();
    private final Button start;
    private final transient List<Button> whileRunning;

    public MigrationView() {
        super("migration.title");
        MigrationForms forms = new MigrationForms(this);
        start =
                action(
                        Migrations.START_MIGRATION,
                        "start-migration",
                        () -> new StartForm(this).open());
        whileRunning =
                List.of(
                        action(
                                Migrations.MIGRATE_TOPICS,
                                "switch-topics",
                                () -> forms.move("*", Side.WAYSTATION)),
                        action(
                                Migrations.MIGRATE_TOPICS,
                                "roll-back-topics",
                                () -> forms.move("*", Side.ROCKETMQ)),
                        action(
                                Migrations.END_MIGRATION,
                                "finish-migration",
                                () -> forms.end(Side.WAYSTATION)),
                        action(
                                Migrations.END_MIGRATION,
                                "cancel-migration",
                                () -> forms.end(Side.ROCKETMQ)));
        step.setId("migration-step");
        details.setPadding(false);
        details.setAlignItems(FlexComponent.Alignment.STRETCH);
        details.add(
                figures,
                new Panel(getTranslation("migration.topics"), topicGrid(forms)),
                new Panel(getTranslation("migration.clients"), clientGrid()));
        add(step, details);
    }

    private DataGrid<TopicState> topicGrid(MigrationForms forms) {
        DataGrid<TopicState> grid = new DataGrid<>(topics);
        grid.setId("migration-topics");
        grid.setHeight("18em");
        grid.text("migration.topic", TopicState::topic);
        grid.text("migration.writesTo", topic -> topic.writesTo().product());
        grid.badge("migration.stage", this::stage);
        grid.quantity(
                "migration.backlog",
                TopicState::backlog,
                count -> count < 0 ? getTranslation("migration.unknown") : Formats.number(count));
        grid.text("migration.waitsFor", topic -> ErrorMessages.translate(topic.waitsFor()))
                .setAutoWidth(false)
                .setFlexGrow(4)
                .setTooltipGenerator(topic -> ErrorMessages.translate(topic.waitsFor()));
        new RowActions<TopicState>(this)
                .add(
                        Migrations.MIGRATE_TOPICS,
                        "switch-topic",
                        topic -> topic.target() == Side.ROCKETMQ,
                        topic -> forms.move(topic.topic(), Side.WAYSTATION))
                .add(
                        Migrations.MIGRATE_TOPICS,
                        "roll-back-topic",
                        topic -> topic.target() == Side.WAYSTATION,
                        topic -> forms.move(topic.topic(), Side.ROCKETMQ))
                .appendTo(grid, topics);
        grid.whenEmpty("migration.noTopics");
        return grid;
    }

    private Span stage(TopicState topic) {
        if (topic.stage() != Stage.SETTLED) {
            return Status.WARNING.badge(getTranslation("migration.stage." + topic.stage()));
        }
        return (isSwitched(topic) && topic.backlog() == 0 ? Status.OK : Status.NEUTRAL)
                .badge(getTranslation("migration.at." + topic.target()));
    }

    private static boolean isSwitched(TopicState topic) {
        return topic.stage() == Stage.SETTLED && topic.target() == Side.WAYSTATION;
    }

    private DataGrid<ClientState> clientGrid() {
        DataGrid<ClientState> grid = new DataGrid<>(clients);
        grid.setId("migration-clients");
        grid.setHeight("18em");
        grid.text("migration.group", ClientState::group);
        grid.text("migration.kind", client -> getTranslation("migration.kind." + client.kind()));
        grid.badge(
                "migration.state",
                client ->
                        (client.joined() ? Status.OK : Status.WARNING)
                                .badge(getTranslation("migration.joined." + client.joined())));
        grid.text("migration.address", ClientState::address);
        grid.text("migration.clientId", ClientState::clientId);
        grid.whenEmpty("migration.noClients");
        return grid;
    }

    @Override
    public MigrationStatus fetch(Operator operator) {
        return operator.feature(Migrations.class).status();
    }

    @Override
    public void show(MigrationStatus status) {
        start.setText(
                getTranslation(
                        status.running() ? "migration.importAgain" : "button.start-migration"));
        whileRunning.forEach(button -> button.setEnabled(status.running()));
        details.setVisible(status.running());
        topics.show(status.topics());
        clients.show(status.clients());
        settled.setText(share(status.topics(), MigrationView::isSwitched));
        joined.setText(
                status.problem().isEmpty()
                        ? share(status.clients(), ClientState::joined)
                        : getTranslation("migration.unknown"));
        step.setText(
                getTranslation(
                        "migration.step." + nextStep(status), status.from(), status.nameServers()));
        if (!status.problem().isEmpty()) {
            showProblem(new ManagementException(Reason.FAILED, status.problem()));
        }
    }

    private static <T> String share(List<T> all, Predicate<T> isDone) {
        return all.stream().filter(isDone).count() + " / " + all.size();
    }

    private static String nextStep(MigrationStatus status) {
        if (!status.running()) {
            return "start";
        }
        if (!status.problem().isEmpty()) {
            return "repair";
        }
        if (!status.clients().stream().allMatch(ClientState::joined)) {
            return "join";
        }
        return status.topics().stream().allMatch(MigrationView::isSwitched) ? "finish" : "switch";
    }
}
