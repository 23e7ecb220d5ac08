package io.waystation.bridge.ui;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.html.UnorderedList;
import com.vaadin.flow.component.upload.Upload;
import com.vaadin.flow.router.Route;

import io.waystation.bridge.activemq.ActiveMqImports;
import io.waystation.bridge.activemq.Assessment;
import io.waystation.bridge.activemq.Assessment.Item;
import io.waystation.bridge.activemq.Assessment.Result;
import io.waystation.spi.text.Text;
import io.waystation.webapp.input.FileReceiver;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Status;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Assesses the uploaded files of an ActiveMQ installation, and imports them. */
@Route(value = "activemq-import", layout = MainLayout.class)
public final class ActiveMqView extends ConsoleView {
    private static final long serialVersionUID = 1;

    /** The uploaded files in Base64, by name. They contain passwords, and are never shown. */
    private final LinkedHashMap<String, String> files = new LinkedHashMap<>();

    private final Upload upload =
            new Upload(
                    new FileReceiver(
                            ActiveMqImports.BYTES_MAX,
                            this::receive,
                            (_, e) -> showProblem(ErrorMessages.text(this, e))));
    private final Paragraph outcome = new Paragraph();
    private final UnorderedList notes = new UnorderedList();
    private final Checkbox force = new Checkbox(getTranslation("activemq.force"));
    private final Anchor download = new Anchor();
    private final DataGrid<Item> report = new DataGrid<>();
    private final Button apply;

    /** Counts the requests, so that only the response for the current files is shown. */
    private int requests;

    public ActiveMqView() {
        super("activemq.title");
        download.setId("download-definitions");
        download.setText(getTranslation("activemq.download"));
        addToBar(download);
        action(ActiveMqImports.IMPORT_ACTIVEMQ, "activemq-clear", this::refresh);
        apply = action(ActiveMqImports.IMPORT_ACTIVEMQ, "activemq-import", () -> run(false));
        apply.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        outcome.setId("outcome");
        outcome.getElement().setAttribute("role", "status");
        notes.setId("notes");
        force.setId("force");
        force.addValueChangeListener(event -> apply.setEnabled(event.getValue()));
        configureUpload();
        configureReport();
        add(new Paragraph(getTranslation("activemq.help")), upload, outcome, notes, force, report);
    }

    private void configureUpload() {
        upload.setId("upload");
        upload.setUploadButton(new Button(getTranslation("activemq.upload")));
        upload.setDropLabel(new Span(getTranslation("activemq.drop")));
        upload.setMaxFiles(ActiveMqImports.FILES_MAX);
        upload.setMaxFileSize(ActiveMqImports.BYTES_MAX);
        upload.addFileRejectedListener(_ -> showProblem(getTranslation("activemq.tooLarge")));
        upload.addAllFinishedListener(_ -> {
            upload.clearFileList();
            if (!files.isEmpty()) {
                run(true);
            }
        });
    }

    private void configureReport() {
        report.setId("report");
        report.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        report.text("activemq.file", Item::file);
        report.text("definitions.line", item -> item.line() == 0 ? "" : "" + item.line());
        report.badge("activemq.result", this::badge);
        report.getColumns().forEach(column -> column.setFlexGrow(0));
        report.text("activemq.element", Item::element).setAutoWidth(false).setFlexGrow(2);
        report.text("activemq.detail", item -> ErrorMessages.translate(item.detail()))
                .setAutoWidth(false)
                .setFlexGrow(3);
    }

    private Span badge(Item item) {
        Status status =
                switch (item.result()) {
                    case TAKEN_OVER -> Status.OK;
                    case DIFFERENT -> Status.WARNING;
                    case UNSUPPORTED -> Status.ERROR;
                };
        return status.badge(getTranslation("activemq." + item.result()));
    }

    private void receive(String name, byte[] file) {
        String content = Base64.getEncoder().encodeToString(file);
        // One file beyond the limits is kept, so that the assessment refuses the whole set.
        long chars = files.values().stream().mapToLong(String::length).sum();
        if (files.size() <= ActiveMqImports.FILES_MAX && chars <= 2L * ActiveMqImports.BYTES_MAX) {
            files.put(name, content);
        }
    }

    private void run(boolean isPreview) {
        ActiveMqImports imports = operator().feature(ActiveMqImports.class);
        Map<String, String> given = new LinkedHashMap<>(files);
        boolean isForced = !isPreview && force.getValue();
        List<Assessment> result = new ArrayList<>();
        reset(getTranslation(isPreview ? "activemq.assessing" : "activemq.importing"));
        int request = requests;
        inBackground(
                () -> result.add(imports.run(given, isPreview, isForced)),
                () -> {
                    if (request == requests) {
                        show(result.getFirst(), isPreview);
                    }
                },
                problem -> {
                    if (request == requests) {
                        showProblem(problem);
                    }
                });
    }

    private void show(Assessment assessment, boolean isPreview) {
        outcome.setText(
                getTranslation(
                        isPreview ? "activemq.assessed" : "activemq.imported",
                        count(assessment, Result.TAKEN_OVER),
                        count(assessment, Result.DIFFERENT),
                        count(assessment, Result.UNSUPPORTED)));
        notes.add(
                new ListItem(getTranslation("activemq.files", String.join(", ", files.keySet()))));
        assessment.notes().forEach(note -> notes.add(new ListItem(ErrorMessages.translate(note))));
        for (Text obstacle : assessment.obstacles()) {
            ListItem item = new ListItem(ErrorMessages.translate(obstacle));
            item.addClassName("problem");
            notes.add(item);
        }
        force.setVisible(!assessment.obstacles().isEmpty());
        apply.setEnabled(isPreview && assessment.obstacles().isEmpty());
        byte[] file = assessment.definitions().getBytes(StandardCharsets.UTF_8);
        download.setHref(event -> {
            event.setFileName("activemq.yaml");
            event.setContentType("application/yaml");
            event.getOutputStream().write(file);
        });
        download.setVisible(true);
        // What needs the operator's attention comes first.
        report.setItems(
                assessment.items().stream()
                        .sorted(Comparator.comparing(Item::result).reversed())
                        .toList());
        report.setVisible(true);
        if (!isPreview) {
            files.clear();
        }
    }

    private static long count(Assessment assessment, Result result) {
        return assessment.items().stream().filter(item -> item.result() == result).count();
    }

    private void reset(String text) {
        requests++;
        outcome.setText(text);
        outcome.removeClassName("problem");
        notes.removeAll();
        force.clear();
        apply.setEnabled(false);
        List.of(force, download, report).forEach(each -> each.setVisible(false));
    }

    private void showProblem(String text) {
        reset(text);
        outcome.addClassName("problem");
    }

    @Override
    public void refresh() {
        files.clear();
        reset("");
    }
}
