package io.waystation.webapp.ui.jms;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.tabs.TabSheet;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.function.ValueProvider;
import com.vaadin.flow.router.Route;

import io.waystation.management.jms.DestinationKind;
import io.waystation.management.jms.JmsDestination;
import io.waystation.management.jms.JmsManagement;
import io.waystation.management.jms.JmsSubscription;
import io.waystation.management.jms.JmsTransaction;
import io.waystation.management.messaging.Messages;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;
import io.waystation.webapp.ui.Rows;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;

/** Shows JMS destinations, subscriptions and in-doubt XA transactions. */
@Route(value = "jms", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.MESSAGING,
        order = 40,
        icon = VaadinIcon.EXCHANGE,
        title = "jms.title")
public final class JmsView extends LiveView<JmsView.Snapshot> {
    private static final long serialVersionUID = 1;

    private final Rows<JmsDestination> destinationRows =
            new Rows<>(each -> each.kind() + " " + each.name());
    private final Rows<JmsSubscription> subscriptionRows = new Rows<>(JmsSubscription::id);
    private final Rows<JmsTransaction> transactionRows = new Rows<>(JmsTransaction::xid);
    private final DataGrid<JmsDestination> destinations = new DataGrid<>(destinationRows);
    private final DataGrid<JmsSubscription> subscriptions = new DataGrid<>(subscriptionRows);
    private final DataGrid<JmsTransaction> transactions = new DataGrid<>(transactionRows);

    private final TabSheet tabs = new TabSheet();

    record Snapshot(
            List<JmsDestination> destinations,
            List<JmsSubscription> subscriptions,
            List<JmsTransaction> transactions) {}

    public JmsView() {
        super("jms.title");
        destinations.whenEmpty("jms.empty");
        configureDestinations();
        configureSubscriptions();
        configureTransactions();
        tabs.setSizeFull();
        add(tabs, new JmsClientLinks());
    }

    @Override
    public Snapshot fetch(Operator operator) {
        JmsManagement jms = operator.jms();
        return new Snapshot(jms.destinations(), jms.subscriptions(), jms.transactions());
    }

    @Override
    public void show(Snapshot snapshot) {
        destinationRows.show(snapshot.destinations);
        subscriptionRows.show(snapshot.subscriptions);
        transactionRows.show(snapshot.transactions);
    }

    private void configureDestinations() {
        column(destinations, "name", JmsDestination::name);
        column(destinations, "kind", each -> getTranslation("jms." + each.kind()));
        column(destinations, "depth", JmsDestination::depth);
        column(destinations, "delivering", JmsDestination::delivering);
        column(destinations, "scheduled", JmsDestination::scheduled);
        column(destinations, "consumers", JmsDestination::consumers);
        column(destinations, "rocketmqTopic", JmsDestination::rocketmqTopic);
        action(
                JmsManagement.PUT_JMS_DESTINATION,
                "jms-create-queue",
                () -> create(DestinationKind.QUEUE));
        action(
                JmsManagement.PUT_JMS_DESTINATION,
                "jms-create-topic",
                () -> create(DestinationKind.TOPIC));
        section(
                "destinations",
                destinations,
                action(Messages.SEE_MESSAGES, "jms-browse", () -> withQueue(this::browse)),
                action(
                        JmsManagement.PUT_JMS_DESTINATION,
                        "jms-edit",
                        () -> withDestination(this::edit)),
                action(JmsManagement.MOVE_JMS_MESSAGES, "jms-move", () -> withQueue(this::move)),
                action(JmsManagement.MOVE_JMS_MESSAGES, "jms-retry", () -> withQueue(this::retry)),
                action(
                        JmsManagement.PURGE_JMS_MESSAGES,
                        "jms-purge",
                        () -> withDestination(this::purge)),
                action(
                        JmsManagement.DELETE_JMS_DESTINATION,
                        "jms-delete",
                        () -> withDestination(this::delete)));
    }

    private void configureSubscriptions() {
        column(subscriptions, "TOPIC", JmsSubscription::topic);
        column(subscriptions, "name", JmsSubscription::name);
        column(subscriptions, "clientId", JmsSubscription::clientId);
        column(subscriptions, "durable", each -> getTranslation(each.durable() ? "yes" : "no"));
        column(subscriptions, "selector", each -> abbreviate(each.selector()));
        column(subscriptions, "depth", JmsSubscription::depth);
        column(subscriptions, "consumers", JmsSubscription::consumers);
        section(
                "subscriptions",
                subscriptions,
                action(
                        JmsManagement.DELETE_JMS_SUBSCRIPTION,
                        "jms-unsubscribe",
                        () ->
                                withSelected(
                                        subscriptionRows.selectedIn(subscriptions),
                                        this::unsubscribe)));
    }

    private void configureTransactions() {
        column(transactions, "xid", JmsTransaction::xid);
        column(transactions, "state", JmsTransaction::state);
        column(transactions, "started", each -> Formats.time(each.startedAtMs()));
        column(transactions, "sends", JmsTransaction::sends);
        column(transactions, "acknowledgements", JmsTransaction::acknowledgements);
        section(
                "transactions",
                transactions,
                Stream.of(JmsTransaction.Decision.values())
                        .map(this::resolveButton)
                        .toArray(Button[]::new));
    }

    private <T> void column(Grid<T> grid, String key, ValueProvider<T, ?> value) {
        grid.addColumn(value).setHeader(getTranslation("jms." + key));
    }

    private void section(String key, Grid<?> grid, Button... buttons) {
        HorizontalLayout bar = new HorizontalLayout(buttons);
        bar.setWrap(true);
        grid.setId(key);
        VerticalLayout content = new VerticalLayout(bar, grid);
        content.setPadding(false);
        content.setSizeFull();
        tabs.add(getTranslation("jms." + key), content).setId(key + "-tab");
    }

    private void withDestination(Consumer<JmsDestination> work) {
        destinationRows
                .selectedIn(destinations)
                .filter(each -> !each.temporary())
                .ifPresentOrElse(work, () -> showInfo(getTranslation("jms.selectDestination")));
    }

    private void withQueue(Consumer<JmsDestination> work) {
        withDestination(
                selected -> {
                    if (selected.kind() == DestinationKind.QUEUE) {
                        work.accept(selected);
                    } else {
                        showInfo(getTranslation("jms.selectQueue"));
                    }
                });
    }

    private TextField field(String key, Object value) {
        TextField field = new TextField(getTranslation("jms." + key));
        field.setId(key);
        field.setValue(value.toString());
        return field;
    }

    private void create(DestinationKind kind) {
        TextField name = field("name", "");
        new Form(this, getTranslation("jms." + kind))
                .with(name)
                .open(
                        "button.save",
                        () -> operator().jms().put(kind, name.getValue().strip(), Map.of()));
    }

    private void edit(JmsDestination selected) {
        TextField[] numbers = {
            field("messagesMax", selected.messagesMax()),
            field("bytesMax", selected.bytesMax()),
            field("deliveriesMax", selected.deliveriesMax()),
            field("redeliveryDelayMs", selected.redeliveryDelayMs())
        };
        TextField topic = field(JmsDestination.ROCKETMQ_TOPIC, selected.rocketmqTopic());
        Form form = new Form(this, selected.name()).with(numbers).with(topic);
        for (TextField field : numbers) {
            form.check(field, () -> number(field) >= 0, "messages.badOffset");
        }
        form.open(
                "button.save",
                () -> {
                    Map<String, Object> settings = new HashMap<>();
                    Stream.of(numbers)
                            .forEach(
                                    each -> settings.put(each.getId().orElseThrow(), number(each)));
                    settings.put(JmsDestination.ROCKETMQ_TOPIC, topic.getValue().strip());
                    operator().jms().put(selected.kind(), selected.name(), settings);
                });
    }

    /** Parses a field's value as an integer, or returns -1 if it is not one. */
    private static long number(TextField field) {
        try {
            return Long.parseLong(field.getValue().strip());
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private void browse(JmsDestination queue) {
        new QueueBrowser(this, queue.name()).open();
    }

    private void purge(JmsDestination selected) {
        transfer(
                "button.jms-purge",
                selected,
                (jms, selector) -> jms.purge(selected.kind(), selected.name(), selector));
    }

    private void retry(JmsDestination queue) {
        transfer("button.jms-retry", queue, (jms, selector) -> jms.retry(queue.name(), selector));
    }

    private void move(JmsDestination queue) {
        TextField target = field("target", "");
        transfer(
                "button.jms-move",
                queue,
                (jms, selector) -> jms.move(queue.name(), target.getValue().strip(), selector),
                target);
    }

    private void transfer(
            String buttonKey,
            JmsDestination source,
            ToLongBiFunction<JmsManagement, String> work,
            TextField... more) {
        TextField selector = field("selector", "");
        selector.setHelperText(
                getTranslation("jms.transferHelp", source.depth() - source.delivering()));
        JmsManagement jms = operator().jms();
        AtomicLong count = new AtomicLong();
        new Form(this, source.name())
                .with(more)
                .with(selector)
                .open(
                        buttonKey,
                        () ->
                                inBackground(
                                        () -> count.set(work.applyAsLong(jms, selector.getValue())),
                                        () ->
                                                showInfo(
                                                        getTranslation(
                                                                "jms.transferred", count.get()))));
    }

    private void delete(JmsDestination selected) {
        confirmDeletion(
                selected.name(),
                selected.depth(),
                () -> operator().jms().delete(selected.kind(), selected.name()));
    }

    private void unsubscribe(JmsSubscription selected) {
        confirmDeletion(
                selected.name(),
                selected.depth(),
                () -> operator().jms().unsubscribe(selected.id()));
    }

    private void confirmDeletion(String name, long depth, Runnable deletion) {
        confirm(
                getTranslation("jms.delete", name),
                getTranslation("jms.deleteHelp", depth),
                () -> {
                    deletion.run();
                    refresh();
                });
    }

    private Button resolveButton(JmsTransaction.Decision decision) {
        String id = "jms-" + decision.name().toLowerCase(Locale.ROOT);
        Consumer<JmsTransaction> resolve =
                selected ->
                        confirm(
                                getTranslation("button." + id),
                                getTranslation("jms.resolveHelp"),
                                () -> {
                                    operator().jms().resolve(selected.xid(), decision);
                                    refresh();
                                });
        return action(
                JmsManagement.RESOLVE_JMS_TRANSACTION,
                id,
                () -> withSelected(transactionRows.selectedIn(transactions), resolve));
    }
}
