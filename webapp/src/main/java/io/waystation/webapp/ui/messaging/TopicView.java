package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.HiddenMessages;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.browse.MessageBrowser;
import io.waystation.management.messaging.retention.RetentionEffect;
import io.waystation.management.messaging.retention.TopicRemovals;
import io.waystation.management.messaging.retention.TopicRetentionActions;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.DetailView;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.chart.Charts;

import java.util.List;
import java.util.stream.Stream;

/** One topic: its traffic, queues and consumer groups. */
@Route(value = Links.TOPIC, layout = MainLayout.class)
public final class TopicView extends DetailView<TopicView.Data> {
    private static final long serialVersionUID = 1;

    record Data(
            Topic settings,
            HiddenMessages hidden,
            long unreadInDraining,
            Load load,
            List<MessageBrowser.QueueState> queues,
            List<ConsumerGroups.Subscriber> groups,
            TopicRemovals.Report removals,
            Charts.Data charts) {}

    private final Span drained = new Span(getTranslation("topics.drainedNote"));
    private final Span draining = new Span();
    private final Span hidden = new Span();
    private final Button removeQueues;
    private final Button restoreReads;
    private final Figures figures = new Figures();
    private final Span messages = figures.figure("message-count", "topics.messages");
    private final Span rate = figures.figure("rate", "overview.in");
    private final Span queueCount = figures.figure("queue-count", "topics.queueList");
    private final Span newest = figures.figure("newest", "topics.lastMessage");
    private final Charts charts = new Charts(Measure.TOPIC_IN, Measure.TOPIC_MESSAGES);
    private final Rows<MessageBrowser.QueueState> queues =
            new Rows<>(MessageBrowser.QueueState::name);
    private final Rows<ConsumerGroups.Subscriber> groups =
            new Rows<>(ConsumerGroups.Subscriber::group);
    private final RemovalsTable removals = new RemovalsTable();

    public TopicView() {
        super("topics.name");
        addToBar(
                charts.periodSelector(this),
                button("browse", () -> Links.open(Links.messages(name()))));
        action(
                Topics.CHANGE_TOPIC,
                "choose-groups",
                () -> new TopicGroupsForm(this, name()).open());
        action(TopicRetentionActions.PURGE_TOPIC, "purge-topic", this::purge);
        action(
                TopicRetentionActions.PURGE_TOPIC,
                "scheduled-messages",
                () -> ScheduledDialog.open(this, name()));
        removeQueues =
                action(Topics.CHANGE_TOPIC, "remove-drained-queues", this::removeDrainedQueues);
        restoreReads = action(Topics.CHANGE_TOPIC, "restore-reads", this::restoreReads);
        draining.setId("draining");
        hidden.setId("hidden-messages");
        hidden.addClassName("problem");
        drained.setId("drained");
        Stream.of(drained, draining, hidden, removeQueues, restoreReads)
                .forEach(each -> each.setVisible(false));
        add(
                new PartialFiguresNotice(),
                drained,
                draining,
                hidden,
                figures,
                charts,
                Panel.row(
                        new Panel(getTranslation("topics.queueList"), queueGrid()),
                        new Panel(getTranslation("groups.title"), groupGrid())),
                new Panel(getTranslation("removals.title"), removals));
    }

    private Component queueGrid() {
        DataGrid<MessageBrowser.QueueState> grid = new DataGrid<>(queues);
        grid.setId("queues");
        grid.link("overview.group", MessageBrowser.QueueState::brokerGroup, Links::brokerGroup);
        grid.number("groups.queue", queue -> (long) queue.queue());
        grid.number("topics.minOffset", MessageBrowser.QueueState::minOffset);
        grid.number("groups.next", MessageBrowser.QueueState::endOffset);
        grid.number("topics.messages", MessageBrowser.QueueState::messages);
        return grid;
    }

    private Component groupGrid() {
        DataGrid<ConsumerGroups.Subscriber> grid = new DataGrid<>(groups);
        grid.setId("subscribers");
        grid.whenEmpty("trace.none");
        grid.link("groups.name", ConsumerGroups.Subscriber::group, Links::consumerGroup);
        grid.number("groups.lag", ConsumerGroups.Subscriber::lag);
        return grid;
    }

    private void removeDrainedQueues() {
        confirm(
                getTranslation("topics.confirmChange", name()),
                getTranslation("topics.removesQueues"),
                () -> {
                    operator().feature(Topics.class).removeDrainedQueues(name());
                    refresh();
                });
    }

    private void purge() {
        RetentionEffect effect = operator().feature(TopicRetentionActions.class).previewPurge(name());
        confirm(
                getTranslation("retention.purge", name()),
                TopicPoliciesView.describe(this, effect)
                        + " "
                        + getTranslation("retention.purgeKeeps"),
                () -> {
                    operator().feature(TopicRetentionActions.class).purge(name(), effect.positions());
                    refresh();
                });
    }

    private void restoreReads() {
        Topic now = operator().feature(Topics.class).find(name()).orElseThrow(this::notFound);
        int needed =
                operator().feature(Topics.class).previewChange(name(), now.readQueues(), true).queuesNeeded();
        operator().feature(Topics.class).change(now, now.withReadQueues(Math.max(needed, now.readQueues())));
        refresh();
    }

    @Override
    public Data fetch(Operator operator) {
        Topic settings = operator.feature(Topics.class).find(name()).orElseThrow(this::notFound);
        String topic = settings.name();
        return new Data(
                settings,
                operator.feature(Topics.class).previewChange(topic, settings.readQueues(), settings.readable()),
                settings.hasDrainingQueues()
                        ? operator.feature(Topics.class)
                                .previewChange(topic, settings.writeQueues(), true)
                                .unread()
                        : 0,
                operator.feature(Topics.class).loads(List.of(topic)).getOrDefault(topic, Load.UNKNOWN),
                operator.feature(MessageBrowser.class).queues(topic),
                operator.feature(ConsumerGroups.class).subscribers(topic),
                operator.feature(TopicRemovals.class).of(topic),
                charts.load(operator));
    }

    private void showNotices(Data data) {
        Topic topic = data.settings;
        boolean mayChange = operator().may(Topics.CHANGE_TOPIC);
        drained.setVisible(topic.writeQueues() == 0);
        draining.setVisible(topic.hasDrainingQueues());
        draining.setText(
                getTranslation(
                        "topics.draining",
                        topic.writeQueues(),
                        topic.readQueues(),
                        data.unreadInDraining));
        removeQueues.setVisible(mayChange && topic.hasDrainingQueues());
        removeQueues.setEnabled(data.unreadInDraining == 0);
        hidden.setVisible(data.hidden.unread() > 0);
        hidden.setText(
                getTranslation(
                        topic.readable() ? "topics.hidden" : "topics.unreadable",
                        data.hidden.unread()));
        restoreReads.setVisible(mayChange && hidden.isVisible() && topic.readable());
    }

    @Override
    public void show(Data data) {
        showNotices(data);
        messages.setText(Formats.number(data.load.messages()));
        rate.setText(Formats.rate(data.load.perSecond()));
        // The list also has the removed queues that still hold messages.
        int current = Math.max(data.settings.readQueues(), data.settings.writeQueues());
        queueCount.setText(
                Formats.number(
                        data.queues.stream().filter(queue -> queue.queue() < current).count()));
        newest.setText(
                Formats.time(
                        data.queues.stream()
                                .mapToLong(MessageBrowser.QueueState::lastStoredAtMs)
                                .max()
                                .orElse(0)));
        charts.show(data.charts, name());
        queues.show(data.queues);
        groups.show(data.groups);
        removals.show(data.removals);
    }
}
