package io.waystation.webapp.ui.recovery.backup;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.UnorderedList;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.provider.ListDataProvider;

import io.waystation.management.recovery.restore.RestorePreview;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;

import java.util.function.Consumer;

/** Shows the preview of a restore, and asks for its confirmation. */
final class RestoreDialog {
    private RestoreDialog() {}

    /**
     * Opens the dialog.
     *
     * @param start starts the restore, given the text that the operator has typed
     */
    static void open(ConsoleView view, RestorePreview plan, Consumer<String> start) {
        Div preview = new Div();
        preview.setId("preview");
        plan.obstacles()
                .forEach(obstacle -> {
                    Paragraph line = new Paragraph(ErrorMessages.translate(obstacle));
                    line.addClassName("problem");
                    preview.add(line);
                });
        preview.add(new Paragraph(summary(view, plan)));
        if (!plan.groups().isEmpty()) {
            preview.add(groups(plan), space(plan));
        }
        UnorderedList notes = new UnorderedList();
        notes.add(
                new ListItem(
                        view.getTranslation(
                                "restore.replaces",
                                Formats.orNone(String.join(", ", plan.replacedGroups())))));
        if (!plan.voters().isEmpty()) {
            notes.add(
                    new ListItem(
                            view.getTranslation(
                                    "restore.voters", String.join(", ", plan.voters()))));
        }
        plan.notes().forEach(note -> notes.add(new ListItem(ErrorMessages.translate(note))));
        preview.add(notes, new Paragraph(view.getTranslation("restore.restarts")));

        Form form = new Form(view, view.getTranslation("restore.title")).wide();
        if (plan.obstacles().isEmpty()) {
            TextField confirmation =
                    new TextField(view.getTranslation("restore.confirm", plan.confirmation()));
            confirmation.setId("confirmation");
            form.with(preview, confirmation)
                    .destructive()
                    .open(
                            "button.restore-backup",
                            () -> start.accept(confirmation.getValue().strip()));
        } else {
            form.with(preview).show("button.close-restore");
        }
    }

    private static String summary(ConsoleView view, RestorePreview plan) {
        return (plan.untilMs() == 0
                        ? view.getTranslation("restore.toBackup", Formats.time(plan.backupMs()))
                        : view.getTranslation(
                                "restore.toTime",
                                Formats.time(plan.untilMs()),
                                Formats.time(plan.backupMs())))
                + " "
                + (plan.earliestMs() < plan.latestMs()
                        ? view.getTranslation(
                                "restore.range",
                                Formats.time(plan.earliestMs()),
                                Formats.time(plan.latestMs()))
                        : "");
    }

    private static DataGrid<RestorePreview.Group> groups(RestorePreview plan) {
        DataGrid<RestorePreview.Group> grid = new DataGrid<>(new ListDataProvider<>(plan.groups()));
        grid.setAllRowsVisible(true);
        grid.text("overview.group", RestorePreview.Group::name);
        grid.text("restore.strategy", RestorePreview.Group::strategy);
        grid.text("restore.members", group -> String.join(", ", group.members()));
        grid.text("restore.port", group -> "+" + group.portOffset());
        grid.quantity("restore.size", RestorePreview.Group::bytes, Formats::bytes);
        if (plan.untilMs() > 0) {
            grid.text(
                    "restore.base",
                    group -> group.base().substring(group.base().lastIndexOf('/') + 1));
        }
        return grid;
    }

    private static DataGrid<RestorePreview.Space> space(RestorePreview plan) {
        DataGrid<RestorePreview.Space> grid = new DataGrid<>(new ListDataProvider<>(plan.nodes()));
        grid.setAllRowsVisible(true);
        grid.text("restore.node", RestorePreview.Space::node);
        grid.quantity("restore.needed", RestorePreview.Space::neededBytes, Formats::bytes);
        grid.quantity("restore.free", RestorePreview.Space::freeBytes, Formats::bytes);
        return grid;
    }
}
