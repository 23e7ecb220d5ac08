package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.upload.Upload;
import com.vaadin.flow.router.Route;
import com.vaadin.flow.server.streams.DownloadEvent;

import io.waystation.management.ManagementException;
import io.waystation.management.messaging.definitions.DefinitionChange;
import io.waystation.management.messaging.definitions.Definitions;
import io.waystation.webapp.input.FileReceiver;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.MainLayout;

import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Exports the definitions file, and applies an uploaded one after a preview. */
@Route(value = "configuration/definitions", layout = MainLayout.class)
public final class DefinitionsView extends ConsoleView {
    private static final long serialVersionUID = 1;

    private final Paragraph outcome = new Paragraph();
    private final DataGrid<DefinitionChange> changes = new DataGrid<>();
    private final Anchor download = new Anchor();
    private final Upload upload =
            new Upload(
                    new FileReceiver(
                            Definitions.FILE_BYTES_MAX,
                            this::preview,
                            (_, e) -> showProblem(ErrorMessages.text(this, e))));
    private final Button apply;

    /** The file whose preview is shown. */
    private byte[] previewed = {};

    public DefinitionsView() {
        super("definitions.title");
        download.setId("export-definitions");
        download.setText(getTranslation("definitions.export"));
        addToBar(download);
        apply = action(Definitions.APPLY_DEFINITIONS, "apply-definitions", this::apply);
        apply.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        outcome.setId("outcome");
        outcome.getElement().setAttribute("role", "status");
        configureUpload();
        configureChanges();
        add(new Paragraph(getTranslation("definitions.help")), upload, outcome, changes);
    }

    private void configureUpload() {
        upload.setId("upload");
        upload.setUploadButton(new Button(getTranslation("definitions.upload")));
        upload.setDropLabel(new Span(getTranslation("definitions.drop")));
        upload.setMaxFiles(1);
        upload.setMaxFileSize(Definitions.FILE_BYTES_MAX);
        upload.addFileRejectedListener(_ -> showProblem(getTranslation("definitions.tooLarge")));
        upload.addAllFinishedListener(_ -> upload.clearFileList());
    }

    private void configureChanges() {
        changes.setId("changes");
        changes.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        changes.number("definitions.line", change -> (long) change.line());
        changes.text("definitions.section", DefinitionChange::section);
        changes.text("definitions.name", DefinitionChange::name);
        changes.text(
                "definitions.effect", change -> getTranslation("definitions." + change.effect()));
        changes.getColumns().forEach(column -> column.setFlexGrow(0));
        changes.text("configuration.before", DefinitionChange::before).setAutoWidth(false);
        changes.text("configuration.after", DefinitionChange::after)
                .setAutoWidth(false)
                .setFlexGrow(3);
        changes.text("definitions.note", change -> ErrorMessages.translate(change.note()))
                .setAutoWidth(false);
    }

    private void preview(String name, byte[] file) {
        run(
                file,
                true,
                result -> {
                    long count = count(result);
                    show(
                            getTranslation(
                                    count == 0 ? "definitions.matches" : "definitions.previewed",
                                    abbreviate(name),
                                    count),
                            result);
                    previewed = file;
                    apply.setEnabled(count > 0);
                });
    }

    private void apply() {
        run(
                previewed,
                false,
                result -> show(getTranslation("definitions.applied", count(result)), result));
    }

    private void run(byte[] file, boolean isPreview, Consumer<List<DefinitionChange>> then) {
        Definitions definitions = operator().feature(Definitions.class);
        List<DefinitionChange> result = new ArrayList<>();
        show(getTranslation("definitions.working"), List.of());
        inBackground(
                () -> result.addAll(definitions.apply(file, isPreview)),
                () -> then.accept(result),
                this::showProblem);
    }

    private static long count(List<DefinitionChange> result) {
        return result.stream()
                .filter(change -> change.effect() != DefinitionChange.Effect.NONE)
                .count();
    }

    private void show(String text, List<DefinitionChange> result) {
        previewed = new byte[0];
        apply.setEnabled(false);
        outcome.setText(text);
        outcome.removeClassName("problem");
        changes.setItems(result);
        changes.setVisible(!result.isEmpty());
    }

    private void showProblem(String text) {
        show(text, List.of());
        outcome.addClassName("problem");
    }

    private void export(Definitions definitions, DownloadEvent event) throws IOException {
        try {
            byte[] file = definitions.export().getBytes(StandardCharsets.UTF_8);
            event.setFileName("waystation.yaml");
            event.setContentType("application/yaml");
            event.getOutputStream().write(file);
        } catch (ManagementException e) {
            event.getResponse().setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
            event.getUI().accessSynchronously(() -> showProblem(ErrorMessages.text(this, e)));
        }
    }

    @Override
    public void refresh() {
        Definitions definitions = operator().feature(Definitions.class);
        download.setHref(event -> export(definitions, event));
        show("", List.of());
    }
}
