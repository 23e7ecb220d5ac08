package io.waystation.webapp.ui.recovery.backup;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;

import io.waystation.management.recovery.backup.cluster.ClusterBackupStatus;
import io.waystation.management.recovery.backup.cluster.ClusterRun;
import io.waystation.management.recovery.backup.cluster.RunHistory;
import io.waystation.management.recovery.backup.cluster.RunHistory.Entry;
import io.waystation.management.recovery.backup.cluster.VerifiedGroup;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.util.concurrent.TimeUnit;

/** Shows the cluster's backup schedule, each group's newest backup and the history. */
final class ClusterBackupsPanel extends VerticalLayout {
    private static final long serialVersionUID = 1;

    private final Span summary = new Span();
    private final Paragraph unencrypted = new Paragraph(getTranslation("schedule.unencrypted"));
    private final Paragraph problem = new Paragraph();
    private final Paragraph missing = new Paragraph();
    private final Rows<VerifiedGroup> groups = new Rows<>(VerifiedGroup::group);
    private final Rows<Entry> runs = new Rows<>(Entry::id);

    ClusterBackupsPanel() {
        setPadding(false);
        setAlignItems(Alignment.STRETCH);
        summary.setId("schedule");
        unencrypted.addClassName("problem");
        problem.setId("backup-problem");
        problem.addClassName("problem");
        add(
                summary,
                unencrypted,
                problem,
                groupGrid(),
                new H3(getTranslation("clusterBackups.history")),
                missing,
                runGrid());
    }

    void addAboveHistory(Component actions) {
        addComponentAtIndex(indexOf(missing), actions);
    }

    private DataGrid<VerifiedGroup> groupGrid() {
        DataGrid<VerifiedGroup> grid = new DataGrid<>(groups);
        grid.setId("backup-groups");
        grid.setAllRowsVisible(true);
        grid.text("overview.group", VerifiedGroup::group);
        grid.badge(
                "overview.state",
                group ->
                        group.takenMs() == 0
                                ? Status.WARNING.badge(getTranslation("clusterBackups.none"))
                                : // Not green, because the newest backup can be too old.
                                Status.NEUTRAL.badge(getTranslation("clusterBackup.DONE")));
        grid.time("clusterBackups.newest", VerifiedGroup::takenMs);
        grid.text("clusterBackups.source", VerifiedGroup::node);
        grid.quantity(
                "clusterBackups.size",
                group -> group.takenMs() == 0 ? -1 : group.bytes(),
                Formats::bytes);
        return grid;
    }

    private DataGrid<Entry> runGrid() {
        DataGrid<Entry> grid = new DataGrid<>(runs);
        grid.setId("cluster-backups");
        grid.setAllRowsVisible(true);
        grid.whenEmpty("clusterBackups.empty");
        grid.time("backups.started", Entry::startedMs);
        grid.text("backups.what", run -> getTranslation("backup." + run.kind()));
        grid.badge("overview.state", this::state);
        grid.quantity(
                "clusterBackups.duration",
                run -> run.endedMs() == 0 ? -1 : run.endedMs() - run.startedMs(),
                Formats::duration);
        grid.quantity(
                "clusterBackups.size", run -> run.bytes() == 0 ? -1 : run.bytes(), Formats::bytes);
        grid.quantity("clusterBackups.added", Entry::bytesAdded, Formats::bytes);
        grid.text("restore.node", Entry::node);
        grid.text("clusterBackups.details", this::details);
        return grid;
    }

    private Span state(Entry run) {
        Status status =
                switch (run.state()) {
                    case RUNNING -> Status.INFO;
                    case DONE -> run.message().isEmpty() ? Status.OK : Status.WARNING;
                    case UNCONFIRMED -> Status.WARNING;
                    case PARTIAL, FAILED -> Status.ERROR;
                };
        // A node backup is verified by a run of its own.
        boolean isUnverified = run.state() == ClusterRun.State.DONE && !run.folder().isEmpty();
        return status.badge(
                getTranslation(isUnverified ? "backup.DONE" : "clusterBackup." + run.state()));
    }

    private String details(Entry run) {
        ClusterRun.Progress progress = run.progress();
        return progress == null
                ? (run.folder() + " " + ErrorMessages.translate(run.message())).strip()
                : getTranslation(
                        "clusterBackups.progress",
                        progress.group(),
                        progress.groupsDone() + 1,
                        progress.groups(),
                        progress.node(),
                        Formats.bytes(progress.bytesDone()),
                        Formats.bytes(progress.bytesTotal() == 0 ? -1 : progress.bytesTotal()));
    }

    void show(ClusterBackupStatus status, RunHistory.Listing history) {
        ClusterBackupStatus.Settings schedule = status.schedule();
        summary.setText(
                schedule == null
                        ? getTranslation("schedule.none")
                        : describe(schedule, status.nextMs()));
        unencrypted.setVisible(schedule != null && !schedule.isEncrypted());
        Text message = status.runs().isEmpty() ? Text.EMPTY : status.runs().getLast().message();
        problem.setText(ErrorMessages.translate(message));
        problem.setVisible(!message.isEmpty());
        groups.show(status.groups());
        runs.show(history.runs().reversed());
        missing.setText(
                getTranslation("backups.missingNodes", String.join(", ", history.missingNodes())));
        missing.setVisible(!history.missingNodes().isEmpty());
    }

    private String describe(ClusterBackupStatus.Settings schedule, long nextMs) {
        String target =
                getTranslation(
                        schedule.isEncrypted() ? "schedule.summaryEncrypted" : "schedule.summary",
                        schedule.location(),
                        schedule.keep());
        return target
                + " "
                + (schedule.intervalMinutes() == 0
                        ? getTranslation("schedule.onRequest")
                        : getTranslation(
                                schedule.timeOfDay().isEmpty()
                                        ? "schedule.next"
                                        : "schedule.nextAt",
                                Formats.duration(
                                        TimeUnit.MINUTES.toMillis(schedule.intervalMinutes())),
                                Formats.time(nextMs),
                                schedule.timeOfDay(),
                                schedule.timeZone()));
    }
}
