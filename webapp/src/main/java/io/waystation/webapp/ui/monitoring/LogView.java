package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Pre;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.value.ValueChangeMode;
import com.vaadin.flow.router.Route;
import com.vaadin.flow.server.streams.DownloadHandler;

import io.waystation.management.Role;
import io.waystation.management.metrics.Diagnostics;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Tails this node's log, and offers downloads of the log files and a thread dump. */
@Route(value = "log", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.SYSTEM,
        order = 30,
        icon = VaadinIcon.FILE_TEXT_O,
        title = "log.title",
        role = Role.OPERATOR)
public final class LogView extends LiveView<String> {

    private static final long serialVersionUID = 1;

    private final TextField filter = new TextField();
    private final Select<String> file = new Select<>();
    private final Pre log = new Pre();

    /** The current filter text, which the polling thread reads. */
    private volatile String filterText = "";

    public LogView() {
        super("log.title");
        filter.setId("filter");
        filter.setPlaceholder(getTranslation("log.filter"));
        filter.setAriaLabel(getTranslation("log.filter"));
        filter.setClearButtonVisible(true);
        filter.setValueChangeMode(ValueChangeMode.LAZY);
        filter.addValueChangeListener(
                event -> {
                    filterText = event.getValue();
                    attempt(this::refresh);
                });
        file.setId("log-file");
        file.setAriaLabel(getTranslation("plugins.file"));
        addToBar(filter);
        Operator operator = CurrentUser.operatorOrNull();
        if (operator != null) {
            attempt(() -> chooseFile(operator));
        }
        log.setId("log");
        Div scroller = new Div(log);
        scroller.addClassName("log");
        add(scroller);
    }

    private void chooseFile(Operator operator) {
        List<String> files = operator.diagnostics().files();
        Anchor export = new Anchor();
        export.setId("export-log");
        export.setText(getTranslation("button.export-log"));
        file.setItems(files);
        file.addValueChangeListener(event -> export.setHref(download(operator, event.getValue())));
        file.setValue(Diagnostics.LOG);
        Anchor threads = new Anchor(threads(operator), getTranslation("button.export-threads"));
        threads.setId("export-threads");
        addToBar(file, export, threads);
    }

    private static DownloadHandler download(Operator operator, String name) {
        return event -> {
            event.setFileName(name);
            event.setContentType(name.endsWith(".gz") ? "application/gzip" : "text/plain");
            try {
                operator.diagnostics().export(name, event.getOutputStream());
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        };
    }

    private static DownloadHandler threads(Operator operator) {
        return event -> {
            event.setFileName("threads.txt");
            event.setContentType("text/plain; charset=utf-8");
            event.getOutputStream()
                    .write(operator.diagnostics().threads().getBytes(StandardCharsets.UTF_8));
        };
    }

    @Override
    public String fetch(Operator operator) {
        return operator.diagnostics().tail(filterText);
    }

    @Override
    public void show(String text) {
        if (!text.equals(log.getText())) {
            log.setText(text);
        }
    }
}
