package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.provider.Query;
import com.vaadin.flow.data.provider.SortDirection;
import com.vaadin.flow.data.value.ValueChangeMode;
import com.vaadin.flow.function.ValueProvider;
import com.vaadin.flow.router.Route;

import io.waystation.management.core.audit.AuditLog;
import io.waystation.management.core.audit.AuditOrder;
import io.waystation.management.core.audit.AuditOrder.Field;
import io.waystation.management.core.audit.AuditRecord;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.MainLayout;

/** Shows the audit log of all nodes. */
@Route(value = "audit", layout = MainLayout.class)
public final class AuditView extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Grid<AuditRecord> grid = new Grid<>();
    private final TextField filter = new TextField();

    /** The current filter text, which the download thread reads. */
    private volatile String filterText = "";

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
        column("audit.at", Field.TIME, record -> Formats.time(record.atMs()), "10rem");
        column("audit.node", Field.NODE, record -> record.node() + " #" + record.number(), "6rem");
        column("audit.who", Field.USER, AuditRecord::who, "6.5rem");
        column("audit.from", Field.SOURCE, AuditRecord::from, "7rem");
        column("audit.action", Field.ACTION, AuditRecord::action, "12rem");
        column("audit.target", Field.TARGET, AuditRecord::target, "8rem");
        column("audit.after", Field.REQUEST, AuditRecord::after, "7rem").setFlexGrow(4);
        column("audit.result", Field.RESULT, this::result, "5rem").setFlexGrow(2);
        grid.setEmptyStateText(getTranslation("grid.noMatch"));
        add(grid);
    }

    /**
     * Adds a sortable column. Columns share the page width, and a tooltip shows long values in
     * full.
     */
    private Grid.Column<AuditRecord> column(
            String headerKey,
            Field field,
            ValueProvider<AuditRecord, String> value,
            String minWidth) {
        return grid.addColumn(value)
                .setSortProperty(field.name())
                .setHeader(getTranslation(headerKey))
                .setWidth(minWidth)
                .setResizable(true)
                .setTooltipGenerator(value::apply);
    }

    private String result(AuditRecord record) {
        return record.result().equals("done")
                ? getTranslation("audit.done")
                : ErrorMessages.translate(operator().feature(AuditLog.class).result(record));
    }

    private Anchor download(AuditExport.Format format, String id) {
        Anchor link = new Anchor();
        link.setId(id);
        link.setText(getTranslation("button." + id));
        Operator operator = CurrentUser.operatorOrNull();
        if (operator != null) {
            link.setHref(new AuditExport(format, operator, () -> filterText));
        }
        return link;
    }

    private void check() {
        showInfo(
                operator()
                        .feature(AuditLog.class)
                        .firstBroken()
                        .map(record ->
                                getTranslation(
                                        "audit.broken",
                                        Long.toString(record.number()),
                                        record.node()))
                        .orElseGet(() -> getTranslation("audit.whole")));
    }

    @Override
    public void refresh() {
        String filtered = filter.getValue();
        filterText = filtered;
        AuditLog audit = operator().feature(AuditLog.class);
        // Use the same end time for all page queries, so that new audit records do not shift the
        // pages.
        long nowMs = System.currentTimeMillis();
        grid.setItems(query ->
                audit
                        .list(filtered, nowMs, order(query), query.getOffset(), query.getLimit())
                        .stream());
    }

    private static AuditOrder order(Query<?, ?> query) {
        return query.getSortOrders().stream()
                .findFirst()
                .map(sort ->
                        new AuditOrder(
                                Field.valueOf(sort.getSorted()),
                                sort.getDirection() == SortDirection.ASCENDING))
                .orElse(AuditOrder.NEWEST_FIRST);
    }
}
