package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.management.Rejection;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.RoleChange;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DetailView;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.chart.Charts;

import java.util.List;

/** One broker group: its replicas, traffic and election history. */
@Route(value = Links.BROKER_GROUP, layout = MainLayout.class)
public final class BrokerGroupView extends DetailView<BrokerGroupView.Data> {
    private static final long serialVersionUID = 1;

    record Data(BrokerGroup group, List<RoleChange> history, Charts.Data charts) {}

    private final Figures figures = new Figures();
    private final Span master = figures.figure("master", "overview.master");
    private final Span strategy = figures.figure("strategy", "brokerGroups.strategy");
    private final Span inSync = figures.figure("in-sync", "brokerGroups.inSync");
    private final Span minInSync = figures.figure("min-in-sync", "brokerGroups.minInSync");
    private final Span term = figures.figure("term", "brokerGroups.term");
    private final Charts charts = new Charts(Measure.MESSAGES_IN, Measure.LATENCY, Measure.LAG);
    private final ReplicaGrid replicas = new ReplicaGrid();
    private final RoleChangeGrid history = new RoleChangeGrid();

    public BrokerGroupView() {
        super("overview.group");
        addToBar(button("show-settings", () -> Links.open(Links.groupSettings(name()))));
        addToBar(charts.periodSelector(this));
        add(
                figures,
                charts,
                new Panel(getTranslation("brokerGroups.replicas"), replicas),
                new Panel(getTranslation("history.title"), history));
    }

    @Override
    public Data fetch(Operator operator) {
        BrokerGroup group =
                operator.feature(BrokerGroups.class).list().stream()
                        .filter(each -> each.name().equals(name()))
                        .findFirst()
                        .orElseThrow(() -> Rejection.NO_BROKER_GROUP.exception(name()));
        return new Data(
                group,
                operator.feature(BrokerGroups.class).history(group.name()),
                charts.load(operator));
    }

    @Override
    public void show(Data data) {
        BrokerGroup group = data.group;
        master.setText(Formats.orNone(group.master()));
        strategy.setText(Formats.orNone(group.strategy()));
        inSync.setText(group.inSyncCount() + "/" + group.members().size());
        minInSync.setText(Formats.number(group.effectiveMinInSync()));
        term.setText(Formats.orNone(group.term()));
        charts.showBrokerGroup(data.charts, group.name());
        replicas.show(group.replicas());
        history.show(data.history);
    }
}
