package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.internal.call.TransactionCalls.OpenTransaction;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.messaging.retention.OpenTransactions;
import io.waystation.management.messaging.retention.OpenTransactions.TransactionList;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

/** Lists the transactional messages that have no outcome, and commits or discards them. */
@Route(value = "transactions", layout = MainLayout.class)
public final class TransactionsView extends ConsoleView {
    private static final long serialVersionUID = 1;

    private final Rows<OpenTransaction> rows = new Rows<>(OpenTransaction::id);
    private final TextField producerGroup = new TextField();
    private final Paragraph more = new Paragraph(getTranslation("transactions.more"));

    public TransactionsView() {
        super("transactions.title");
        producerGroup.setId("filter");
        producerGroup.setPlaceholder(getTranslation("transactions.producerGroup"));
        producerGroup.setAriaLabel(getTranslation("transactions.producerGroup"));
        producerGroup.setClearButtonVisible(true);
        producerGroup.addValueChangeListener(event -> {
            if (event.isFromClient()) {
                attempt(this::refresh);
            }
        });
        replaceFilter(producerGroup);
        addToBar(button("refresh", this::refresh));
        more.setVisible(false);
        add(
                new PartialFiguresNotice(this),
                new Paragraph(getTranslation("transactions.help")),
                more,
                grid());
    }

    private DataGrid<OpenTransaction> grid() {
        DataGrid<OpenTransaction> grid = new DataGrid<>(rows);
        grid.setId("transactions");
        grid.setSizeFull();
        grid.whenEmpty("transactions.empty");
        grid.text("transactions.producerGroup", OpenTransaction::producerGroup);
        grid.text("overview.state", row -> getTranslation("transactions.state." + row.state()));
        grid.text("topics.name", OpenTransaction::topic);
        grid.text("messages.keys", OpenTransaction::keys);
        grid.time("scheduled.stored", OpenTransaction::sentAtMs);
        grid.text("scheduled.id", OpenTransaction::messageId);
        grid.text("transactions.id", OpenTransaction::id);
        autoSizeColumns(grid);
        new RowActions<OpenTransaction>(this)
                .add(
                        OpenTransactions.COMMIT_TRANSACTIONS,
                        "commit-transaction",
                        row -> end("commit-transaction", row))
                .add(
                        OpenTransactions.DISCARD_TRANSACTIONS,
                        "discard-transaction",
                        row -> end("discard-transaction", row))
                .addToMenu(
                        OpenTransactions.COMMIT_TRANSACTIONS,
                        "commit-overdue",
                        row -> end("commit-overdue", row))
                .addToMenu(
                        OpenTransactions.DISCARD_TRANSACTIONS,
                        "discard-overdue",
                        row -> end("discard-overdue", row))
                .appendTo(grid, rows);
        return grid;
    }

    private void end(String button, OpenTransaction row) {
        OpenTransactions transactions = operator().feature(OpenTransactions.class);
        boolean isCommit = button.startsWith("commit");
        boolean all = button.endsWith("overdue");
        String id = all ? "" : row.id();
        Runnable work =
                isCommit
                        ? () -> transactions.commit(row.producerGroup(), id, all)
                        : () -> transactions.discard(row.producerGroup(), id, all, true);
        confirm(
                button,
                getTranslation("transactions.ask." + button, row.producerGroup(), id),
                getTranslation(
                        isCommit ? "transactions.commitEffect" : "transactions.discardEffect"),
                () -> inBackground(work, getTranslation("transactions.ended")));
    }

    @Override
    public void refresh() {
        OpenTransactions transactions = operator().feature(OpenTransactions.class);
        Omissions.Tracked<TransactionList> list =
                Omissions.track(() -> transactions.list(producerGroup.getValue().strip()));
        setUnknown(Unknown.BROKER_GROUP, !list.isComplete());
        more.setVisible(list.value().hasMore());
        rows.show(list.value().transactions());
    }
}
