package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.internal.call.DeletedObject;
import io.waystation.internal.call.TopicSummary;
import io.waystation.management.Action;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.HiddenMessages;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.browse.MessageBrowser;
import io.waystation.management.messaging.retention.RetentionEffect;
import io.waystation.management.messaging.retention.TopicRemovals;
import io.waystation.management.messaging.retention.TopicRetentionActions;
import io.waystation.management.messaging.summary.Summaries;
import io.waystation.management.monitoring.alert.Alarms;
import io.waystation.management.monitoring.alert.ClusterAlarm;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.security.quota.QuotaStatus;
import io.waystation.management.security.quota.Quotas;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.DetailView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.chart.Charts;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;
import io.waystation.webapp.ui.monitoring.AlarmList;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One topic: whether it flows, who sends and reads, what waits, its limits and what was removed.
 */
@Route(value = Links.TOPIC, layout = MainLayout.class)
public final class TopicView extends DetailView<TopicView.Data> {
    private static final long serialVersionUID = 1;

    record Data(
            Topic settings,
            TopicSummary summary,
            List<ClusterAlarm> alarms,
            List<QuotaStatus> rates,
            HiddenMessages hidden,
            long unreadInDraining,
            Load load,
            List<MessageBrowser.QueueState> queues,
            List<TopicClients.Reader> readers,
            TopicRemovals.Report removals,
            boolean hasOtherGroups,
            Charts.Data charts) {}

    private final Span drained = new Span(getTranslation("topics.drainedNote"));
    private final Span draining = new Span();
    private final Span hidden = new Span();
    private final AlarmList alarms = new AlarmList(this);
    private final TopicFigures figures = new TopicFigures();
    private final LimitsTable limits = new LimitsTable();
    private final transient TopicClients clients = new TopicClients();
    private final Panel queuePanel;

    /** The buttons that the user may use, each with the states of the topic to which it applies. */
    private final transient Map<Button, Predicate<Data>> buttons = new HashMap<>();

    private final Charts charts = new Charts(Measure.TOPIC_IN, Measure.TOPIC_MESSAGES);
    private final Rows<MessageBrowser.QueueState> queues =
            new Rows<>(MessageBrowser.QueueState::name);

    private final DataGrid<MessageBrowser.QueueState> grid = new DataGrid<>(queues);
    private final RemovalsTable removals = new RemovalsTable();

    public TopicView() {
        super("topics.name");
        DeletedDialog.linkFrom(this, DeletedObject.Kind.TOPIC);
        addToBar(button("browse", () -> Links.open(Links.messages(name()))));
        offerActions();
        draining.setId("draining");
        hidden.setId("hidden-messages");
        hidden.addClassName("problem");
        drained.setId("drained");
        Stream.of(drained, draining, hidden).forEach(each -> each.setVisible(false));
        queuePanel = new Panel(getTranslation("topics.queueList"), queueGrid());
        queuePanel.setId("queue-panel");
        add(
                new PartialFiguresNotice(this),
                alarms,
                drained,
                draining,
                hidden,
                figures,
                Panel.row(
                        new Panel(getTranslation("topics.senders"), clients.senders),
                        new Panel(getTranslation("groups.title"), clients.readers)),
                Panel.row(new Panel(getTranslation("limits.title"), limits), queuePanel),
                new Panel(getTranslation("removals.title"), removals),
                charts.periodSelector(this),
                charts);
    }

    private void offerActions() {
        Predicate<Data> isUserTopic = data -> Topic.isUserTopic(data.settings.name());
        offer(
                Topics.CHANGE_TOPIC,
                "change-topic",
                isUserTopic,
                () -> new TopicForm(this).edit(current()));
        offer(
                TopicRetentionActions.PUT_TOPIC_POLICY,
                "topic-retention",
                _ -> true,
                () -> new PolicyDialogs(this).edit(name()));
        offer(
                Topics.CHANGE_TOPIC,
                "choose-groups",
                isUserTopic.and(Data::hasOtherGroups),
                () -> new TopicGroupsForm(this, name()).open());
        offer(
                TopicRetentionActions.PURGE_TOPIC,
                "scheduled-messages",
                data -> data.summary.scheduled() > 0 || !data.summary.isComplete(),
                () -> ScheduledDialog.open(this, name()));
        offer(
                Topics.CHANGE_TOPIC,
                "remove-drained-queues",
                data -> data.settings.hasDrainingQueues() && data.unreadInDraining == 0,
                this::removeDrainedQueues);
        offer(
                Topics.CHANGE_TOPIC,
                "restore-reads",
                data -> data.hidden.unread() > 0 && data.settings.readable(),
                this::restoreReads);
        offer(
                TopicRetentionActions.PURGE_TOPIC,
                "purge-topic",
                data -> data.load.messages() != 0,
                this::purge);
        offer(
                Topics.DELETE_TOPIC,
                "delete-topic",
                isUserTopic,
                () -> TopicForm.delete(this, name(), () -> Links.open("topics")));
    }

    private void offer(Action action, String id, Predicate<Data> applies, Runnable onClick) {
        Button button = action(action, id, onClick);
        if (button.isVisible()) {
            button.setVisible(false);
            buttons.put(button, applies);
        }
    }

    private Topic current() {
        return operator().feature(Topics.class).get(name());
    }

    private Component queueGrid() {
        grid.setId("queues");
        grid.link("overview.group", MessageBrowser.QueueState::brokerGroup, Links::brokerGroup);
        grid.number("groups.queue", queue -> (long) queue.queue());
        grid.number("topics.minOffset", MessageBrowser.QueueState::minOffset);
        grid.number("groups.next", MessageBrowser.QueueState::endOffset);
        grid.number("topics.messages", MessageBrowser.QueueState::messages);
        return grid;
    }

    private void removeDrainedQueues() {
        confirm(
                "apply-change",
                getTranslation("topics.confirmChange", name()),
                getTranslation("topics.removesQueues"),
                () -> {
                    operator().feature(Topics.class).removeDrainedQueues(name());
                    refresh();
                });
    }

    private void purge() {
        RetentionEffect effect =
                operator().feature(TopicRetentionActions.class).previewPurge(name());
        String consequence =
                new PolicyDialogs(this).describe(effect)
                        + " "
                        + getTranslation("retention.purgeKeeps");
        String undoable =
                DeletedDialog.withPurgeNotice(this, DeletedObject.Kind.TOPIC, consequence);
        Paragraph text = new Paragraph(undoable);
        Checkbox permanent = DeletedDialog.permanentChoice(this);
        permanent.addValueChangeListener(event ->
                text.setText(
                        event.getValue()
                                ? getTranslation("undelete.never", consequence)
                                : undoable));
        new Form(this, getTranslation("retention.purge", name()))
                .destructive()
                .wide()
                .with(text, permanent)
                .open(
                        "button.purge-topic",
                        () ->
                                operator()
                                        .feature(TopicRetentionActions.class)
                                        .purge(name(), effect.positions(), permanent.getValue()));
    }

    private void restoreReads() {
        operator().feature(Topics.class).restoreReadQueues(name());
        refresh();
    }

    @Override
    public Data fetch(Operator operator) {
        Topics topics = operator.feature(Topics.class);
        Topic settings = topics.get(name());
        String topic = settings.name();
        return new Data(
                settings,
                operator.feature(Summaries.class).ofTopic(topic),
                operator.feature(Alarms.class).summaryOf(Resource.topic(topic)),
                operator.feature(Quotas.class).of(Resource.topic(topic)),
                topics.hidden(topic),
                settings.hasDrainingQueues()
                        ? topics.previewChange(topic, settings.writeQueues(), true).unread()
                        : 0,
                topics.loads(List.of(topic)).getOrDefault(topic, Load.UNKNOWN),
                operator.feature(MessageBrowser.class).queues(topic),
                TopicClients.load(operator, topic),
                operator.feature(TopicRemovals.class).of(topic),
                operator.feature(Summaries.class).hasSeveralBrokerGroups(),
                charts.load(operator));
    }

    private void showNotices(Data data) {
        Topic topic = data.settings;
        drained.setVisible(topic.writeQueues() == 0);
        draining.setVisible(topic.hasDrainingQueues());
        draining.setText(
                getTranslation(
                        "topics.draining",
                        topic.writeQueues(),
                        topic.readQueues(),
                        data.unreadInDraining));
        hidden.setVisible(data.hidden.unread() > 0);
        hidden.setText(
                getTranslation(
                        topic.readable() ? "topics.hidden" : "topics.unreadable",
                        data.hidden.unread()));
    }

    private void showLimits(Data data) {
        List<LimitsTable.Row> rows =
                new ArrayList<>(data.summary.limits().stream().map(limits::of).toList());
        int windowSeconds = data.settings.duplicateWindowSeconds();
        if (windowSeconds > 0) {
            rows.add(limits.own("topics.window", Formats.duration(windowSeconds * 1_000L)));
        }
        if (data.settings.priority()) {
            int highest = Math.max(1, data.settings.writeQueues()) - 1;
            rows.add(limits.own("topics.highestPriority", Formats.number(highest)));
        }
        limits.show(rows, data.rates);
    }

    @Override
    public void show(Data data) {
        buttons.forEach((button, applies) -> button.setVisible(applies.test(data)));
        alarms.showOf(Resource.topic(name()), data.alarms);
        showNotices(data);
        figures.show(
                data.settings,
                data.summary,
                data.load,
                data.queues.stream()
                        .mapToLong(MessageBrowser.QueueState::lastStoredAtMs)
                        .max()
                        .orElse(0),
                data.alarms.stream().anyMatch(alarm -> alarm.name().equals("TOPIC_QUOTA_REACHED")));
        clients.show(data.summary.senders(), data.readers);
        showLimits(data);
        // The list also has the removed queues that still hold messages.
        int current = Math.max(data.settings.readQueues(), data.settings.writeQueues());
        queuePanel.setHeading(
                getTranslation(
                        "topics.queueCount",
                        data.queues.stream().filter(queue -> queue.queue() < current).count()));
        grid.show(queues, data.queues);
        charts.show(data.charts, name());
        removals.show(data.removals);
    }
}
