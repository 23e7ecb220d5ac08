package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.core.connect.Load;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.QueueHeads;
import io.waystation.management.messaging.QueueLag;
import io.waystation.management.messaging.browse.BulkResend;
import io.waystation.management.messaging.browse.DeadLetterSelection;
import io.waystation.management.messaging.browse.DeadLetters;
import io.waystation.management.messaging.retention.TopicRemovals;
import io.waystation.management.messaging.summary.Summaries;
import io.waystation.management.monitoring.alert.Alarms;
import io.waystation.management.monitoring.alert.ClusterAlarm;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.security.quota.QuotaStatus;
import io.waystation.management.security.quota.Quotas;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.DetailView;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.chart.Charts;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;
import io.waystation.webapp.ui.monitoring.AlarmList;

import java.util.List;

/** One consumer group: its alarms, lag, offsets, members, limits and dead letters. */
@Route(value = Links.CONSUMER_GROUP, layout = MainLayout.class)
public final class GroupView extends DetailView<GroupView.Data> {
    private static final long serialVersionUID = 1;

    record Data(
            ConsumerGroup settings,
            List<ClusterAlarm> alarms,
            List<QuotaStatus> rates,
            Summaries.GroupSummary summary,
            TopicRemovals.Report removals,
            Load load,
            List<QueueLag> queues,
            List<QueueHeads.QueueHead> heads,
            List<ConsumerGroups.Member> members,
            BulkResend.DeadLetterCount deadLetters,
            Charts.Data charts) {}

    private final Figures figures = new Figures();
    private final Span lag = figures.figure("lag", "groups.lag");
    private final Span lagTime = figures.figure("lag-time", "groups.lagTime");
    private final Span rate = figures.figure("rate", "groups.perSecond");
    private final Span memberCount = figures.figure("member-count", "groups.members");
    private final Span retrying = figures.figure("retrying", "groups.retrying");
    private final Span skipped = figures.figure("skipped", "groups.filtered");
    private final Span deadLetters = figures.figure("dead-letter-count", "groups.deadLetters");
    private final Charts charts = new Charts(Measure.BACKLOG, Measure.GROUP_OUT);
    private final Rows<QueueLag> queues =
            new Rows<>(row ->
                    row.progress().topic()
                            + " "
                            + row.progress().brokerGroup()
                            + "/"
                            + row.progress().queue());
    private final Rows<ConsumerGroups.Member> members = new Rows<>(ConsumerGroups.Member::clientId);

    private final QueueHeadGrid heads = new QueueHeadGrid(this);
    private final AlarmList alarms = new AlarmList(this);
    private final LimitsTable limits = new LimitsTable();
    private final RemovalsTable removals = new RemovalsTable();
    private final Button browseDead;
    private final Button redeliver;
    private long shownAtMs;

    public GroupView() {
        super("groups.name");
        DeletedDialog.linkFrom(this, DeletedObject.Kind.GROUP);
        addToBar(charts.periodSelector(this));
        action(
                ConsumerGroups.RESET_OFFSETS,
                "reset-offsets",
                () -> new OffsetResetForm(this, name()).open());
        browseDead =
                action(
                        Messages.SEE_MESSAGES,
                        "dead-letters",
                        () -> Links.open(Links.messages(find(operator()).deadLetters())));
        redeliver =
                action(
                        DeadLetters.REDELIVER_DEAD_LETTERS,
                        "redeliver-all",
                        () -> RedeliveryDialog.open(this, name(), DeadLetterSelection.ALL));
        GroupDialogs dialogs = new GroupDialogs(this);
        action(ConsumerGroups.CHANGE_GROUP, "change-group", () -> dialogs.change(find(operator())));
        action(
                ConsumerGroups.DELETE_GROUP,
                "delete-group",
                () -> dialogs.delete(find(operator()), () -> Links.open("groups")));
        add(
                new PartialFiguresNotice(this),
                alarms,
                figures,
                charts,
                new Panel(getTranslation("heads.title"), heads),
                new Panel(getTranslation("groups.offsets"), queueGrid()),
                Panel.row(
                        new Panel(getTranslation("groups.members"), memberGrid()),
                        new Panel(getTranslation("limits.title"), limits)),
                new Panel(getTranslation("groups.removedDeadLetters"), removals));
    }

    private Component queueGrid() {
        DataGrid<QueueLag> grid = new DataGrid<>(queues);
        grid.setId("progress");
        grid.whenEmpty("groups.noOffsets");
        grid.link("topics.name", row -> row.progress().topic(), Links::topic);
        grid.link("overview.group", row -> row.progress().brokerGroup(), Links::brokerGroup);
        grid.number("groups.queue", row -> (long) row.progress().queue());
        grid.number("groups.committed", row -> row.progress().committed());
        grid.number("groups.next", row -> row.progress().next());
        grid.number("groups.lag", row -> row.progress().lag());
        grid.quantity("groups.lagTime", row -> row.lagMs(shownAtMs), Formats::duration);
        new RowActions<QueueLag>(this)
                .add(
                        ConsumerGroups.RESET_OFFSETS,
                        "reset-queue",
                        row -> new OffsetResetForm(this, name()).open(row.progress()))
                .appendTo(grid, queues);
        return grid;
    }

    private Component memberGrid() {
        DataGrid<ConsumerGroups.Member> grid = new DataGrid<>(members);
        grid.setId("members");
        grid.setAllRowsVisible(true);
        grid.whenEmpty("groups.noMembers");
        grid.text("clientUsers.client", ConsumerGroups.Member::clientId);
        grid.text("clientUsers.address", ConsumerGroups.Member::address);
        grid.text("layout.language", ConsumerGroups.Member::language);
        return grid;
    }

    private ConsumerGroup find(Operator operator) {
        return operator.feature(ConsumerGroups.class).get(name());
    }

    @Override
    public Data fetch(Operator operator) {
        ConsumerGroup settings = find(operator);
        String group = settings.name();
        ConsumerGroups groups = operator.feature(ConsumerGroups.class);
        return new Data(
                settings,
                operator.feature(Alarms.class).summaryOf(Resource.group(group)),
                operator.feature(Quotas.class).of(Resource.group(group)),
                operator.feature(Summaries.class).ofGroup(group),
                operator.feature(TopicRemovals.class).of(settings.deadLetters()),
                groups.loads(List.of(group)).getOrDefault(group, Load.UNKNOWN),
                groups.lag(group),
                operator.feature(QueueHeads.class).list(group),
                groups.members(group),
                operator.feature(BulkResend.class).countDeadLetters(group),
                charts.load(operator));
    }

    @Override
    public void show(Data data) {
        shownAtMs = System.currentTimeMillis();
        alarms.showOf(Resource.group(name()), data.alarms);
        browseDead.setVisible(data.deadLetters.total() > 0);
        redeliver.setVisible(
                data.deadLetters.pending() > 0
                        && operator().may(DeadLetters.REDELIVER_DEAD_LETTERS));
        retrying.setText(Formats.number(data.summary.retrying()));
        skipped.setText(Formats.number(data.summary.skipped()));
        limits.show(
                List.of(
                        limits.own("groups.retries", Formats.number(data.settings.retriesMax())),
                        limits.own(
                                "limits.retryDelays",
                                data.settings.retryDelays().isEmpty()
                                        ? getTranslation("retention.default")
                                        : data.settings.retryDelays())),
                data.rates);
        removals.show(data.removals);
        lag.setText(Formats.total(data.load.messages(), data.load.isComplete()));
        lagTime.setText(Formats.duration(QueueLag.maxLagMs(data.queues, shownAtMs)));
        rate.setText(Formats.decimal(data.load.perSecond()));
        memberCount.setText(Formats.number(data.members.size()));
        deadLetters.setText(
                Formats.total(data.deadLetters.pending(), data.deadLetters.isComplete())
                        + " / "
                        + Formats.number(data.deadLetters.total()));
        charts.show(data.charts, name());
        heads.show(name(), data.heads);
        queues.show(data.queues);
        members.show(data.members);
    }
}
