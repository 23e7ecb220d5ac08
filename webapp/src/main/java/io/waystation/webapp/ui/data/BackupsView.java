package io.waystation.webapp.ui.data;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.backup.BackupRun;
import io.waystation.management.backup.Backups;
import io.waystation.management.backup.RestorePlan;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;
import io.waystation.webapp.ui.RestartScreen;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.io.File;
import java.util.List;

/** Lists this node's backups, and creates, verifies and restores them. */
@Route(value = "backups", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.DATA,
        order = 20,
        icon = VaadinIcon.ARCHIVE,
        title = "backups.title")
public final class BackupsView extends LiveView<List<BackupRun>> {

    private static final long serialVersionUID = 1;

    private static final long KIB = 1024;

    private final Rows<BackupRun> runs = new Rows<>(run -> Long.toString(run.id()));
    private final DataGrid<BackupRun> grid = new DataGrid<>(runs);

    public BackupsView() {
        super("backups.title");
        grid.setId("backups");
        grid.whenEmpty("backups.empty");
        grid.addColumn(run -> getTranslation("backup." + run.kind()))
                .setHeader(getTranslation("backups.what"));
        grid.addColumn(BackupRun::group).setHeader(getTranslation("overview.group"));
        grid.badge("overview.state", this::state);
        grid.addColumn(BackupsView::progress).setHeader(getTranslation("backups.copied"));
        grid.addColumn(run -> Formats.time(run.startedMs()))
                .setHeader(getTranslation("backups.started"));
        grid.addColumn(BackupRun::durationMs).setHeader(getTranslation("backups.duration"));
        grid.addColumn(run -> numberOrNone(run.position()))
                .setHeader(getTranslation("backups.position"));
        grid.addColumn(run -> numberOrNone(run.messages()))
                .setHeader(getTranslation("messages.title"));
        grid.addColumn(BackupRun::folder).setHeader(getTranslation("backups.folder"));
        grid.addColumn(run -> run.failure() + run.warning())
                .setHeader(getTranslation("backups.failure"));
        autoSizeColumns(grid);
        action(Backups.CREATE_BACKUP, "create-backup", this::create);
        action(Backups.CHECK_BACKUP, "check-backup", this::check);
        action(Backups.RESTORE_BACKUP, "restore-backup", this::restore);
        add(grid, new Paragraph(getTranslation("backups.help")));
    }

    private Span state(BackupRun run) {
        Status status =
                switch (run.state()) {
                    case DONE -> run.warning().isEmpty() ? Status.OK : Status.WARNING;
                    case FAILED -> Status.ERROR;
                    case RUNNING -> Status.INFO;
                    case WAITING -> Status.NEUTRAL;
                };
        return status.badge(getTranslation("backup." + run.state()));
    }

    private static String progress(BackupRun run) {
        return run.bytesDone() / KIB + " / " + run.bytesTotal() / KIB;
    }

    private static String numberOrNone(long number) {
        return number == 0 ? "–" : Long.toString(number);
    }

    private void create() {
        TextField group = new TextField(getTranslation("overview.group"));
        group.setId("backup-group");
        group.setHelperText(getTranslation("backups.groupHelp", Backups.ALL));
        group.setValue(Backups.ALL);
        TextField directory = directoryField("backups.folderHelp");
        TextField base = new TextField(getTranslation("backups.base"));
        base.setHelperText(getTranslation("backups.baseHelp"));
        new Form(this, getTranslation("button.create-backup"))
                .with(group, directory, base)
                .require(directory)
                .check(
                        base,
                        () ->
                                base.getValue().isBlank()
                                        || new File(base.getValue().strip()).isAbsolute(),
                        "backups.existingHelp")
                .open(
                        "button.create-backup",
                        () ->
                                operator()
                                        .backups()
                                        .create(
                                                group.getValue().strip(),
                                                directory.getValue().strip(),
                                                base.getValue().strip()));
    }

    private TextField directoryField(String help) {
        TextField directory = new TextField(getTranslation("backups.folder"));
        directory.setId("backup-folder");
        directory.setHelperText(getTranslation(help));
        return directory;
    }

    /** Creates a field for the directory of an existing backup, prefilled from the selected row. */
    private TextField existingBackupField() {
        TextField directory = directoryField("backups.existingHelp");
        runs.selectedIn(grid).ifPresent(run -> directory.setValue(run.folder()));
        return directory;
    }

    private void check() {
        TextField directory = existingBackupField();
        new Form(this, getTranslation("button.check-backup"))
                .with(directory)
                .open(
                        "button.check-backup",
                        () -> operator().backups().check(directory.getValue().strip()));
    }

    private void restore() {
        TextField directory = existingBackupField();
        new Form(this, getTranslation("button.restore-backup"))
                .with(directory)
                .open(
                        "button.preview",
                        () ->
                                restore(
                                        operator()
                                                .backups()
                                                .previewRestore(directory.getValue().strip())));
    }

    private void restore(RestorePlan planned) {
        Div preview = new Div();
        preview.setId("preview");
        preview.addClassName("narrow");
        preview.add(
                new Paragraph(
                        getTranslation(
                                "restore.comesBack",
                                planned.group(),
                                planned.node(),
                                Formats.time(planned.madeMs()),
                                planned.bytes() / KIB)));
        if (!planned.obstacle().isEmpty()) {
            preview.add(new Paragraph(ErrorMessages.translate(planned.obstacle())));
        } else {
            preview.add(
                    new Paragraph(getTranslation("restore.goes", planned.replacedBytes() / KIB)),
                    new Paragraph(getTranslation("restore.restarts")));
        }
        TextField confirmation = new TextField(getTranslation("restore.confirm", planned.group()));
        confirmation.setId("confirmation");
        new Form(this, getTranslation("button.restore-backup"))
                .with(preview, confirmation)
                .open(
                        "button.restore-backup",
                        () -> {
                            operator()
                                    .backups()
                                    .restore(planned.folder(), confirmation.getValue().strip());
                            RestartScreen.restartNode(this, "/backups");
                        });
    }

    @Override
    public List<BackupRun> fetch(Operator operator) {
        return operator.backups().list().reversed();
    }

    @Override
    public void show(List<BackupRun> data) {
        runs.show(data);
    }
}
