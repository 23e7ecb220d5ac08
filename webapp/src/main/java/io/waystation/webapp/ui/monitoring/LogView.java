package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Pre;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.value.ValueChangeMode;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.Route;
import com.vaadin.flow.server.streams.DownloadHandler;

import io.waystation.management.monitoring.diagnostics.Diagnostics;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** Tails the log of any node, and offers its log files, a thread dump and its support bundle. */
@Route(value = Links.LOG, layout = MainLayout.class)
public final class LogView extends LiveView<LogView.Tail> {

    private static final long serialVersionUID = 1;

    private final TextField filter = new TextField();
    private final Select<String> node = new Select<>();
    private final Select<String> file = new Select<>();
    private final Anchor export = link("export-log");
    private final Anchor threads = link("export-threads");
    private final Anchor support = link("export-support");
    private final Pre log = new Pre();

    /** The current filter text, which the polling thread reads. */
    private volatile String filterText = "";

    /** The selected node, which the polling thread reads. */
    private volatile String nodeId = "";

    private transient List<String> files = List.of();

    record Tail(String node, String text, List<String> files) {}

    public LogView() {
        super("log.title");
        filter.setId("filter");
        filter.setPlaceholder(getTranslation("log.filter"));
        filter.setAriaLabel(getTranslation("log.filter"));
        filter.setClearButtonVisible(true);
        filter.setValueChangeMode(ValueChangeMode.LAZY);
        filter.addValueChangeListener(event -> {
            filterText = event.getValue();
            attempt(this::refresh);
        });
        file.setId("log-file");
        file.setAriaLabel(getTranslation("plugins.file"));
        file.addValueChangeListener(event -> offerLog());
        node.setId("node");
        node.setAriaLabel(getTranslation("rolling.node"));
        node.addValueChangeListener(event -> {
            if (event.isFromClient()) {
                select(event.getValue());
                attempt(this::refresh);
            }
        });
        addToBar(filter, node, file, export, threads, support);
        log.setId("log");
        Div scroller = new Div(log);
        scroller.addClassName("log");
        add(scroller);
    }

    private Anchor link(String id) {
        Anchor link = new Anchor();
        link.setId(id);
        link.setText(getTranslation("button." + id));
        return link;
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        if (CurrentUser.operatorOrNull() != null) {
            Diagnostics diagnostics = operator().feature(Diagnostics.class);
            attempt(() -> node.setItems(diagnostics.nodes()));
            select(
                    event.getLocation()
                            .getQueryParameters()
                            .getSingleParameter("node")
                            .orElse(diagnostics.localNode()));
        }
        super.beforeEnter(event);
    }

    /** Switches to a node, and clears what belongs to the previous one in case it is down. */
    private void select(String id) {
        nodeId = id;
        node.setValue(id);
        log.setText("");
        showFiles(List.of(Diagnostics.LOG));
        offerLog();
        Diagnostics diagnostics = operator().feature(Diagnostics.class);
        threads.setHref(
                download(
                        id + "-threads.txt",
                        "text/plain; charset=utf-8",
                        out -> write(diagnostics.threads(id), out)));
        support.setHref(
                download(
                        "waystation-support-" + id + ".zip",
                        "application/zip",
                        out -> diagnostics.supportBundle(id, out)));
    }

    private void offerLog() {
        Diagnostics diagnostics = operator().feature(Diagnostics.class);
        String id = nodeId;
        String name = file.getOptionalValue().orElse(Diagnostics.LOG);
        export.setHref(
                download(
                        id + "-" + name,
                        name.endsWith(".gz") ? "application/gzip" : "text/plain",
                        out -> diagnostics.export(id, name, out)));
    }

    private static void write(String text, OutputStream out) {
        try {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A failure aborts the response, so that the browser reports it and keeps no partial file. */
    private static DownloadHandler download(String name, String type, Consumer<OutputStream> body) {
        return event -> {
            event.setFileName(name);
            event.setContentType(type);
            try {
                body.accept(event.getOutputStream());
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        };
    }

    @Override
    public Tail fetch(Operator operator) {
        String id = nodeId;
        Diagnostics diagnostics = operator.feature(Diagnostics.class);
        return new Tail(id, diagnostics.tail(id, filterText), diagnostics.files(id));
    }

    @Override
    public void show(Tail tail) {
        // A poll can return after the user has selected another node.
        if (!tail.node.equals(nodeId)) {
            return;
        }
        showFiles(tail.files);
        if (!tail.text.equals(log.getText())) {
            log.setText(tail.text);
        }
    }

    private void showFiles(List<String> current) {
        if (!current.equals(files)) {
            String selected =
                    file.getOptionalValue().filter(current::contains).orElse(Diagnostics.LOG);
            files = current;
            file.setItems(current);
            file.setValue(selected);
        }
    }
}
