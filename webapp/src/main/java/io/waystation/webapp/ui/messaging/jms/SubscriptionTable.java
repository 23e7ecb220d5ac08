package io.waystation.webapp.ui.messaging.jms;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsSubscription;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

/** The subscriptions to JMS topics. */
final class SubscriptionTable extends JmsTable<JmsSubscription> {

    SubscriptionTable(ConsoleView view) {
        super(view, "subscriptions", JmsSubscription::id);
        grid.whenEmpty("jms.noSubscriptions");
        grid.text("jms.TOPIC", JmsSubscription::topic);
        grid.text("jms.name", JmsSubscription::name);
        grid.text("jms.clientId", JmsSubscription::clientId);
        grid.text("jms.durable", each -> view.getTranslation(each.durable() ? "yes" : "no"));
        grid.text("jms.selector", each -> ConsoleView.abbreviate(each.selector()));
        grid.number("jms.depth", JmsSubscription::depth);
        grid.number("jms.dropped", JmsSubscription::dropped);
        grid.number("jms.consumers", JmsSubscription::consumers);
        new RowActions<JmsSubscription>(view)
                .add(
                        JmsManagement.DELETE_JMS_SUBSCRIPTION,
                        "jms-unsubscribe",
                        JmsSubscription::durable,
                        this::unsubscribe)
                .appendTo(grid, rows);
    }

    private void unsubscribe(JmsSubscription subscription) {
        confirm(
                "jms-unsubscribe",
                view.getTranslation("jms.delete", subscription.name()),
                DeletedDialog.withUndoNotice(
                        view,
                        DeletedObject.Kind.JMS_SUBSCRIPTION,
                        view.getTranslation("jms.deleteHelp", subscription.depth())),
                () ->
                        view.operator()
                                .feature(JmsManagement.class)
                                .unsubscribe(subscription.id(), true));
    }
}
