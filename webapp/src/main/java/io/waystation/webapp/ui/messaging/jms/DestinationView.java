package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.Action;
import io.waystation.management.Resource;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.EffectiveSetting;
import io.waystation.management.messaging.jms.JmsConsumer;
import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsSubscription;
import io.waystation.management.monitoring.alert.Alarms;
import io.waystation.management.monitoring.alert.ClusterAlarm;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DetailView;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.chart.Charts;
import io.waystation.webapp.ui.monitoring.AlarmList;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One JMS destination: its figures, charts, clients, subscriptions and effective settings. */
public abstract class DestinationView extends DetailView<DestinationView.Data> {

    private static final long serialVersionUID = 1;

    record Data(
            JmsDestination destination,
            List<ClusterAlarm> alarms,
            JmsConsumer.Listing consumers,
            List<JmsSubscription> subscriptions,
            List<EffectiveSetting> settings,
            Charts.Data charts) {}

    private final Figures figures = new Figures();
    private final Span depth = figures.figure("depth", "jms.depth");
    private final Span oldest = figures.figure("oldest", "jms.oldest");
    private final Span enqueued = figures.figure("enqueued", "jms.enqueued");
    private final Span dequeued = figures.figure("dequeued", "jms.dequeued");
    private final Span consumerCount = figures.figure("consumer-count", "jms.consumers");
    private final Span deadLettered = figures.figure("dead-lettered", "jms.deadLettered");
    private final Span expired = figures.figure("expired", "jms.expired");
    private final AlarmList alarms;
    private final Span full = new Span(getTranslation("jms.full"));
    private final Span summary = new Span();
    private final Span losses = new Span();
    private final Div refused = new Div();
    private final Div repeats = new Div();
    private final Span omitted = new Span();
    private final Charts charts =
            new Charts(Measure.JMS_DEPTH, Measure.JMS_AGE, Measure.JMS_IN, Measure.JMS_OUT);
    private final transient ProducerTable producers;
    private final transient ConsumerTable consumers;
    private final transient SubscriptionTable subscriptions;
    private final transient SettingTable settings;

    /** The buttons that apply only in some states, if the user may use them. */
    private final transient Map<Button, Predicate<JmsDestination>> buttons = new HashMap<>();

    @SuppressWarnings("this-escape")
    DestinationView(String titleKey) {
        super(titleKey);
        producers = new ProducerTable(this);
        consumers = new ConsumerTable(this, kind());
        subscriptions = new SubscriptionTable(this);
        settings = new SettingTable(this);
        alarms = new AlarmList(this);
        full.setId("refusals");
        full.addClassName("problem");
        full.setVisible(false);
        addToBar(charts.periodSelector(this));
        configureActions();
        charts.addClassName("jms-charts");
        summary.setId("summary");
        summary.addClassName("label");
        losses.setId("losses");
        refused.setId("refused-sends");
        refused.addClassName("problem");
        repeats.setId("repeats");
        omitted.addClassName("label");
        settings.grid.setAllRowsVisible(true);
        add(
                alarms,
                full,
                figures,
                summaryLine(),
                losses,
                refused,
                repeats,
                charts,
                new Panel(getTranslation("topics.senders"), producers.grid),
                new Panel(getTranslation("jms.consumers"), consumers.grid, omitted));
        if (kind() == DestinationKind.TOPIC) {
            add(new Panel(getTranslation("jms.subscriptions"), subscriptions.grid));
        }
        add(new Panel(getTranslation("jms.effectiveSettings"), settings.grid));
    }

    /** Returns the same constant for every instance of the class. */
    abstract DestinationKind kind();

    private void configureActions() {
        DestinationDialogs dialogs = new DestinationDialogs(this);
        offer(
                JmsManagement.SEND_JMS_MESSAGE,
                "jms-send",
                current -> new SendForm(this).open(current));
        if (kind() == DestinationKind.QUEUE) {
            offer(Messages.SEE_MESSAGES, "jms-browse", dialogs::browse);
            offer(JmsManagement.MOVE_JMS_MESSAGES.revealingBodies(), "jms-move", dialogs::move);
            offer(
                    JmsManagement.MOVE_JMS_MESSAGES,
                    "jms-retry",
                    JmsDestination::holdsDeadLetters,
                    dialogs::retry);
        }
        offer(JmsManagement.PUT_JMS_DESTINATION, "jms-edit", dialogs::edit);
        offer(JmsManagement.PURGE_JMS_MESSAGES, "jms-purge", dialogs::purge);
        offer(
                JmsManagement.DELETE_JMS_DESTINATION,
                "jms-delete",
                current -> dialogs.delete(current, () -> Links.open("jms")));
    }

    /** Returns the summary with the buttons for which the bar has no room. */
    private Div summaryLine() {
        Predicate<JmsDestination> hasDeadLetters = current -> current.deadLettered() > 0;
        Button browse =
                offer(
                        Messages.SEE_MESSAGES,
                        "dead-letters",
                        hasDeadLetters,
                        _ -> Links.open(Links.messages(Links.jmsDeadLetters(kind(), name()))));
        Button retry =
                offer(
                        JmsManagement.MOVE_JMS_MESSAGES,
                        "jms-retry-dead-letters",
                        hasDeadLetters,
                        new RetryDialogs(this)::retryInto);
        Button scheduled =
                offer(
                        Messages.SEE_MESSAGES,
                        "jms-scheduled",
                        current -> current.scheduled() > 0 && !current.temporary(),
                        _ -> Links.open(Links.messages(Links.jmsScheduled(kind(), name()))));
        Div line = new Div(summary, scheduled, browse, retry);
        line.addClassName("summary-line");
        return line;
    }

    private Button offer(
            Action action,
            String id,
            Predicate<JmsDestination> applies,
            Consumer<JmsDestination> work) {
        Button button = offer(action, id, work);
        if (button.isVisible()) {
            buttons.put(button, applies);
        }
        return button;
    }

    private Button offer(Action action, String id, Consumer<JmsDestination> work) {
        return action(
                action,
                id,
                () ->
                        work.accept(
                                operator()
                                        .feature(JmsManagement.class)
                                        .destination(kind(), name())));
    }

    /** The limits of a topic apply to each subscription, whose alarms report them. */
    private static boolean isFull(JmsDestination queue) {
        return queue.kind() == DestinationKind.QUEUE
                && ((queue.messagesMax() > 0 && queue.depth() >= queue.messagesMax())
                        || (queue.bytesMax() > 0 && queue.bytes() >= queue.bytesMax()));
    }

    @Override
    public final Data fetch(Operator operator) {
        JmsManagement jms = operator.feature(JmsManagement.class);
        return new Data(
                jms.destination(kind(), name()),
                operator.feature(Alarms.class).summaryOf(Resource.destination(name())),
                jms.consumers(kind(), name()),
                kind() == DestinationKind.TOPIC ? jms.subscriptions(name()) : List.of(),
                jms.settings(kind(), name()),
                charts.load(operator));
    }

    @Override
    public final void show(Data data) {
        JmsDestination destination = data.destination;
        alarms.showOf(Resource.destination(name()), data.alarms);
        full.setVisible(isFull(destination));
        buttons.forEach((button, applies) -> button.setVisible(applies.test(destination)));
        depth.setText(Formats.number(destination.depth()));
        oldest.setText(Formats.duration(destination.oldestAgeMs()));
        enqueued.setText(Formats.rate(destination.enqueuedPerSecond()));
        dequeued.setText(Formats.rate(destination.dequeuedPerSecond()));
        consumerCount.setText(Formats.number(destination.consumers()));
        deadLettered.setText(Formats.number(destination.deadLettered()));
        expired.setText(Formats.number(destination.expired()));
        summary.setText(
                getTranslation(
                        "jms.summary",
                        destination.delivering(),
                        destination.scheduled(),
                        Formats.bytes(destination.bytes()),
                        destination.enqueued(),
                        Formats.orNone(destination.rocketmqTopic())));
        losses.setText(getTranslation("jms.losses", destination.dropped(), destination.evicted()));
        losses.setVisible(destination.dropped() > 0 || destination.evicted() > 0);
        repeats.setText(getTranslation("jms.repeats", destination.repeats()));
        repeats.setVisible(destination.repeats() > 0);
        refused.setText(getTranslation("jms.refused", destination.refused()));
        refused.setVisible(destination.refused() > 0);
        charts.showExactly(data.charts, destination.subject());
        List<JmsConsumer> listed = data.consumers.consumers();
        producers.grid.show(producers.rows, data.consumers.producers());
        consumers.grid.show(consumers.rows, listed);
        omitted.setText(
                getTranslation("jms.consumersOmitted", listed.size(), data.consumers.total()));
        omitted.setVisible(listed.size() < data.consumers.total());
        subscriptions.grid.show(subscriptions.rows, data.subscriptions);
        settings.rows.show(data.settings);
    }
}
