package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.core.connect.Load;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.QueueHeads;
import io.waystation.management.messaging.QueueLag;
import io.waystation.management.messaging.browse.BulkResend;
import io.waystation.management.messaging.browse.DeadLetterSelection;
import io.waystation.management.messaging.browse.DeadLetters;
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

/** One consumer group: its lag, offsets, members and dead letters. */
@Route(value = Links.CONSUMER_GROUP, layout = MainLayout.class)
public final class GroupView extends DetailView<GroupView.Data> {
    private static final long serialVersionUID = 1;

    record Data(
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
    private final Span deadLetters = figures.figure("dead-letter-count", "groups.deadLetters");
    private final Charts charts = new Charts(Measure.BACKLOG, Measure.GROUP_OUT);
    private final Rows<QueueLag> queues =
            new Rows<>(
                    row ->
                            row.progress().topic()
                                    + " "
                                    + row.progress().brokerGroup()
                                    + "/"
                                    + row.progress().queue());
    private final Rows<ConsumerGroups.Member> members = new Rows<>(ConsumerGroups.Member::clientId);

    private final QueueHeadGrid heads = new QueueHeadGrid(this);
    private long shownAtMs;

    public GroupView() {
        super("groups.name");
        addToBar(charts.periodSelector(this));
        action(
                ConsumerGroups.RESET_OFFSETS,
                "reset-offsets",
                () -> new OffsetResetForm(this, name()).open());
        action(
                Messages.SEE_MESSAGES,
                "dead-letters",
                () -> Links.open(Links.messages(find(operator()).deadLetters())));
        action(
                DeadLetters.REDELIVER_DEAD_LETTERS,
                "redeliver-all",
                () -> RedeliveryDialog.open(this, name(), DeadLetterSelection.ALL));
        add(
                new PartialFiguresNotice(),
                figures,
                charts,
                new Panel(getTranslation("heads.title"), heads),
                new Panel(getTranslation("groups.offsets"), queueGrid()),
                new Panel(getTranslation("groups.members"), memberGrid()));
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
        return operator.feature(ConsumerGroups.class).find(name()).orElseThrow(this::notFound);
    }

    @Override
    public Data fetch(Operator operator) {
        String group = find(operator).name();
        ConsumerGroups groups = operator.feature(ConsumerGroups.class);
        return new Data(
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
        lag.setText(Formats.number(data.load.messages()));
        lagTime.setText(Formats.duration(QueueLag.maxLagMs(data.queues, shownAtMs)));
        rate.setText(Formats.decimal(data.load.perSecond()));
        memberCount.setText(Formats.number(data.members.size()));
        deadLetters.setText(
                Formats.number(data.deadLetters.pending())
                        + " / "
                        + Formats.number(data.deadLetters.total()));
        charts.show(data.charts, name());
        heads.show(name(), data.heads);
        queues.show(data.queues);
        members.show(data.members);
    }
}
