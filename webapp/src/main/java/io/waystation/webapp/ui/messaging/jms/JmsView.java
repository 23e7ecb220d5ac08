package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.tabs.TabSheet;
import com.vaadin.flow.router.Route;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.Role;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsMessageRoutes;
import io.waystation.management.messaging.jms.JmsPolicies;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * Shows the JMS destinations, policies, routes, subscriptions, in-doubt XA transactions and client
 * libraries, one tab each.
 */
@Route(value = "jms", layout = MainLayout.class)
public final class JmsView extends LiveView<Runnable> {

    private static final long serialVersionUID = 1;

    private final TabSheet tabs = new TabSheet();
    private final transient List<Function<Operator, Runnable>> loaders =
            new CopyOnWriteArrayList<>();
    private volatile int selected;

    public JmsView() {
        super("jms.title");
        DestinationDialogs dialogs = new DestinationDialogs(this);
        DeletedDialog.addTo(
                this,
                DeletedObject.Kind.JMS_QUEUE,
                DeletedObject.Kind.JMS_TOPIC,
                DeletedObject.Kind.JMS_SUBSCRIPTION);
        action(
                JmsManagement.PUT_JMS_DESTINATION,
                "jms-create-queue",
                () -> dialogs.create(DestinationKind.QUEUE));
        action(
                JmsManagement.PUT_JMS_DESTINATION,
                "jms-create-topic",
                () -> dialogs.create(DestinationKind.TOPIC));
        action(
                JmsPolicies.PUT_JMS_POLICY,
                "jms-create-policy",
                () -> new PolicyForm(this).create());
        action(
                JmsMessageRoutes.PUT_JMS_ROUTE,
                "jms-create-route",
                () -> new RouteForm(this).create());
        tab(
                "destinations",
                new DestinationTable(this),
                operator -> operator.feature(JmsManagement.class).destinations());
        boolean seesCluster = CurrentUser.operatorOrNull() != null && operator().has(Role.VIEWER);
        if (seesCluster) {
            tab(
                    "policies",
                    new PolicyTable(this),
                    operator ->
                            PolicyTable.withDefaults(operator.feature(JmsPolicies.class).list()));
            tab(
                    "routes",
                    new RouteTable(this),
                    operator -> operator.feature(JmsMessageRoutes.class).list());
        }
        tab(
                "subscriptions",
                new SubscriptionTable(this),
                operator -> operator.feature(JmsManagement.class).subscriptions());
        if (seesCluster) {
            tab(
                    "transactions",
                    new TransactionTable(this),
                    operator -> operator.feature(JmsManagement.class).transactions());
        }
        tabs.add(getTranslation("jms.libraries"), new JmsClientLinks()).setId("libraries-tab");
        loaders.add(_ -> () -> {});
        tabs.addSelectedChangeListener(event -> {
            selected = tabs.getSelectedIndex();
            attempt(this::refresh);
        });
        tabs.setSizeFull();
        add(tabs);
    }

    private <T> void tab(String key, JmsTable<T> table, Function<Operator, List<T>> query) {
        table.grid.setSizeFull();
        tabs.add(getTranslation("jms." + key), table.grid).setId(key + "-tab");
        loaders.add(operator -> {
            List<T> rows = query.apply(operator);
            return () -> table.rows.show(rows);
        });
    }

    /** Fetches only the selected tab, because each list can be long. */
    @Override
    public Runnable fetch(Operator operator) {
        return loaders.get(selected).apply(operator);
    }

    @Override
    public void show(Runnable update) {
        update.run();
    }
}
