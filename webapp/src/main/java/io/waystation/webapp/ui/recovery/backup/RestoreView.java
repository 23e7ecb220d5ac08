package io.waystation.webapp.ui.recovery.backup;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.router.Route;

import io.waystation.management.recovery.backup.Backups;
import io.waystation.management.recovery.backup.repository.AvailableBackup;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.restore.RestorePreview;
import io.waystation.management.recovery.restore.RestoreStatus;
import io.waystation.management.recovery.restore.RestoreStatus.NodeProgress;
import io.waystation.management.recovery.restore.RestoreStatus.Phase;
import io.waystation.management.recovery.restore.Restores;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.RestartScreen;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.util.function.Consumer;

/**
 * Restores the cluster or a topic from a backup, and shows the progress or outcome of the latest
 * restore.
 */
@Route(value = RestoreView.PATH, layout = MainLayout.class)
public final class RestoreView extends LiveView<RestoreStatus> {
    static final String PATH = "restore";

    private static final long serialVersionUID = 1;

    private final Div state = new Div();
    private final Rows<NodeProgress> nodes = new Rows<>(NodeProgress::node);
    private final DataGrid<NodeProgress> progress = new DataGrid<>(nodes);
    private final Panel latest = new Panel(getTranslation("restore.latest"), state, progress);
    private final Button cancel;

    private final Checkbox scheduled = new Checkbox();
    private final TargetFields target = new TargetFields();
    private final Div unreadable = new Div();
    private final Panel source;
    private boolean isAwaitingRestart;

    public RestoreView() {
        super("restore.title");

        state.setId("restore-state");
        unreadable.setId("restore-unreadable");
        progress.setId("restore-nodes");
        progress.setAllRowsVisible(true);
        progress.text("restore.node", NodeProgress::node);
        progress.text("overview.state", node -> getTranslation("restore.stage." + node.stage()));
        progress.text("restore.progress", node -> node.percent() + " %");
        progress.text("backups.failure", node -> ErrorMessages.translate(node.detail()));
        cancel = action(Backups.RESTORE_BACKUP, "cancel-restore", this::cancel);
        configureTarget();
        VerticalLayout form =
                new VerticalLayout(
                        new Paragraph(getTranslation("restore.help")),
                        scheduled,
                        target,
                        new HorizontalLayout(
                                button(
                                        "list-backups",
                                        () -> list(choice -> choice.openForCluster(this::preview))),
                                button(
                                        "restore-topic",
                                        () -> list(BackupChoiceForm::openForTopic))),
                        unreadable);
        form.setPadding(false);
        form.setMaxWidth("44rem");
        source = new Panel(getTranslation("restore.source"), form);
        latest.setWidthFull();
        source.setWidthFull();
        add(latest, source);
    }

    private void configureTarget() {
        String location =
                CurrentUser.operatorOrNull() == null
                        ? ""
                        : operator().feature(Restores.class).scheduledLocation();
        scheduled.setId("restore-scheduled");
        scheduled.setLabel(getTranslation("restore.scheduled", location));
        scheduled.setVisible(!location.isEmpty());
        scheduled.addValueChangeListener(event -> target.setVisible(!event.getValue()));
        scheduled.setValue(!location.isEmpty());
        target.setWidthFull();
    }

    private void list(Consumer<BackupChoiceForm> open) {
        unreadable.removeAll();
        attemptIn(
                target,
                () -> {
                    BackupTarget chosen = scheduled.getValue() ? null : target.target();
                    AvailableBackup.Listing listing =
                            operator().feature(Restores.class).backups(chosen);
                    listing.unreadable()
                            .forEach(line ->
                                    unreadable.add(new Paragraph(ErrorMessages.translate(line))));
                    if (listing.backups().isEmpty()) {
                        unreadable.add(new Paragraph(getTranslation("restore.none")));
                    } else {
                        open.accept(new BackupChoiceForm(this, chosen, listing.backups()));
                    }
                });
    }

    private void preview(Restores.Request request) {
        RestoreDialog.open(
                this,
                operator().feature(Restores.class).preview(request),
                confirmation -> {
                    RestorePreview _ =
                            operator().feature(Restores.class).start(request, confirmation);
                    RestartScreen.keepSignedIn();
                });
    }

    private void cancel() {
        operator().feature(Restores.class).cancel();
        refresh();
    }

    @Override
    public RestoreStatus fetch(Operator operator) {
        return operator.feature(Restores.class).status();
    }

    @Override
    public void show(RestoreStatus status) {
        Phase phase = status.phase();
        boolean isActive = phase.isUndecided() || phase == Phase.DECIDED;
        boolean mayRestore = operator().may(Backups.RESTORE_BACKUP);
        state.removeAll();
        state.add(
                colour(phase).badge(getTranslation("restore.phase." + phase)),
                new Paragraph(getTranslation("restore.phaseHelp." + phase)),
                new Paragraph(
                        getTranslation(
                                "restore.requested",
                                status.backup(),
                                status.who(),
                                Formats.time(status.startedMs()))));
        if (status.untilMs() > 0) {
            state.add(new Paragraph(getTranslation("restore.at", Formats.time(status.untilMs()))));
        }
        state.add(new Paragraph(ErrorMessages.translate(status.failure())));
        nodes.show(status.nodes());
        progress.setVisible(!status.nodes().isEmpty());
        latest.setVisible(phase != Phase.NONE);
        cancel.setVisible(mayRestore && phase.isUndecided());
        source.setVisible(mayRestore && !isActive);
        if (isActive && !isAwaitingRestart) {
            isAwaitingRestart = true;
            RestartScreen.reloadAfterRestart();
        }
    }

    private static Status colour(Phase phase) {
        return switch (phase) {
            case DONE -> Status.OK;
            case FAILED -> Status.ERROR;
            case NONE, CANCELLED -> Status.NEUTRAL;
            case STARTING, STAGING, DECIDED, RESTARTED -> Status.INFO;
        };
    }
}
