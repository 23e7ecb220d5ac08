package io.waystation.webapp.ui.messaging.jms;

import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsTransaction;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.RowActions;

import java.util.Locale;

/** The XA branches that are in doubt. */
final class TransactionTable extends JmsTable<JmsTransaction> {

    TransactionTable(ConsoleView view) {
        super(view, "transactions", JmsTransaction::xid);
        grid.whenEmpty("jms.noTransactions");
        grid.text("jms.xid", JmsTransaction::xid);
        grid.text("jms.state", branch -> view.getTranslation("jms.branch." + branch.state()));
        grid.time("jms.started", JmsTransaction::startedAtMs);
        grid.number("jms.sends", JmsTransaction::sends);
        grid.number("jms.acknowledgements", JmsTransaction::acknowledgements);
        RowActions<JmsTransaction> actions = new RowActions<>(view);
        for (JmsTransaction.Decision decision : JmsTransaction.Decision.values()) {
            String id = "jms-" + decision.name().toLowerCase(Locale.ROOT);
            boolean needsPrepared = decision != JmsTransaction.Decision.FORGET;
            actions.add(
                    JmsManagement.RESOLVE_JMS_TRANSACTION,
                    id,
                    branch -> branch.state().equals("PREPARED") == needsPrepared,
                    branch ->
                            confirm(
                                    id,
                                    view.getTranslation("button." + id),
                                    view.getTranslation("jms.resolveHelp"),
                                    () ->
                                            view.operator()
                                                    .feature(JmsManagement.class)
                                                    .resolve(branch.xid(), decision)));
        }
        actions.appendTo(grid, rows);
    }
}
