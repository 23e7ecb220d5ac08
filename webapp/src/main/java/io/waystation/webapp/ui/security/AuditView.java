package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.value.ValueChangeMode;
import com.vaadin.flow.router.Route;

import io.waystation.management.audit.AuditLog;
import io.waystation.management.audit.AuditRecord;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.MainLayout;

import java.time.Instant;

/** Who did what, at all nodes. */
@Route(value = "audit", layout = MainLayout.class)
public final class AuditView extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Grid<AuditRecord> grid = new Grid<>();
    private final TextField filter = new TextField();

    /** What is filtered by; a download asks for it in a thread of its own. */
    private volatile String words = "";

    public AuditView() {
        super("audit.title");
        filter.setId("filter");
        filter.setPlaceholder(getTranslation("audit.filter"));
        filter.setAriaLabel(getTranslation("audit.filter"));
        filter.setValueChangeMode(ValueChangeMode.LAZY);
        filter.addValueChangeListener(event -> attempt(this::refresh));
        addToBar(
                filter,
                download(AuditExport.Format.CSV, "export-csv"),
                download(AuditExport.Format.JSON_LINES, "export-json"),
                button("check-chain", this::check));
        grid.setId("audit");
        grid.addColumn(AuditRecord::node).setHeader(getTranslation("audit.node")).setFlexGrow(0);
        grid.addColumn(AuditRecord::number).setHeader("#").setFlexGrow(0);
        grid.addColumn(record -> Instant.ofEpochMilli(record.atMs()).toString())
                .setHeader(getTranslation("audit.at"));
        grid.addColumn(AuditRecord::who).setHeader(getTranslation("audit.who"));
        grid.addColumn(AuditRecord::from).setHeader(getTranslation("audit.from"));
        grid.addColumn(AuditRecord::action).setHeader(getTranslation("audit.action"));
        grid.addColumn(AuditRecord::target).setHeader(getTranslation("audit.target"));
        grid.addColumn(AuditRecord::after).setHeader(getTranslation("audit.after"));
        grid.addColumn(AuditRecord::result).setHeader(getTranslation("audit.result"));
        widen(grid);
        add(grid);
    }

    private Anchor download(AuditExport.Format format, String id) {
        Anchor link = new Anchor();
        link.setId(id);
        link.setText(getTranslation("button." + id));
        Operator operator = CurrentUser.ifAny();
        if (operator != null) {
            link.setHref(new AuditExport(format, operator, () -> words));
        }
        return link;
    }

    private void check() {
        tell(
                operator()
                        .audit()
                        .firstBroken()
                        .map(
                                record ->
                                        getTranslation(
                                                "audit.broken",
                                                Long.toString(record.number()),
                                                record.node()))
                        .orElseGet(() -> getTranslation("audit.whole")));
    }

    @Override
    public void refresh() {
        String filtered = filter.getValue();
        words = filtered;
        AuditLog audit = operator().audit();
        // What is written from here on does not move the pages.
        long nowMs = System.currentTimeMillis();
        grid.setItems(
                query -> audit.list(filtered, nowMs, query.getOffset(), query.getLimit()).stream());
    }
}
