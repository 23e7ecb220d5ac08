package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.Node;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.DetailView;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.chart.Charts;

import java.util.ArrayList;
import java.util.List;

/** One node: its state, resource usage and replicas. */
@Route(value = Links.NODE, layout = MainLayout.class)
public final class NodeView extends DetailView<NodeView.Data> {
    private static final long serialVersionUID = 1;

    record Hosted(String group, Replica replica) {}

    record Data(Node node, List<Hosted> replicas, Charts.Data charts) {}

    private final Figures figures = new Figures();
    private final Span state = figures.figure("state", "overview.state");
    private final Span zone = figures.figure("zone", "nodes.zone");
    private final Span address = figures.figure("address", "nodes.address");
    private final Span version = figures.figure("version", "plugins.version");
    private final Span uptime = figures.figure("uptime", "overview.uptime");
    private final Charts charts = new Charts(Measure.DISK, Measure.HEAP, Measure.LAG);
    private final Rows<Hosted> replicas = new Rows<>(Hosted::group);

    public NodeView() {
        super("nodes.node");
        DataGrid<Hosted> grid = new DataGrid<>(replicas);
        grid.setId("replicas");
        grid.setAllRowsVisible(true);
        grid.whenEmpty("overview.noReplicas");
        grid.link("overview.group", Hosted::group, Links::brokerGroup);
        grid.badge(
                "overview.state",
                row ->
                        Status.of(row.replica)
                                .badge(getTranslation("replica." + row.replica.state())));
        grid.text(
                "brokerGroups.inSync", row -> getTranslation(row.replica.inSync() ? "yes" : "no"));
        grid.text("nodes.address", row -> row.replica.address());
        grid.quantity("brokerGroups.lag", row -> row.replica.lagBytes(), Formats::bytes);
        addToBar(button("show-settings", () -> Links.open(Links.nodeSettings(name()))));
        Button log = button("show-log", () -> Links.open(Links.log(name())));
        log.setVisible(CurrentUser.operatorOrNull() != null && operator().has(Role.OPERATOR));
        addToBar(log, charts.periodSelector(this));
        add(figures, charts, new Panel(getTranslation("brokerGroups.replicas"), grid));
    }

    @Override
    public Data fetch(Operator operator) {
        Node node =
                operator.feature(Nodes.class).list().stream()
                        .filter(each -> each.id().equals(name()))
                        .findFirst()
                        .orElseThrow(() -> Rejection.NO_NODE.exception(name()));
        List<Hosted> hosted = new ArrayList<>();
        for (BrokerGroup group : operator.feature(BrokerGroups.class).list()) {
            group.replicas().stream()
                    .filter(replica -> replica.node().equals(node.id()))
                    .forEach(replica -> hosted.add(new Hosted(group.name(), replica)));
        }
        return new Data(node, hosted, charts.load(operator));
    }

    @Override
    public void show(Data data) {
        Node node = data.node;
        String text = getTranslation("node." + node.state());
        state.setText(node.drained() ? getTranslation("node.drained", text) : text);
        Status.of(node.state()).apply(state);
        zone.setText(Formats.orNone(node.zone()));
        address.setText(Formats.orNone(node.address()));
        version.setText(Formats.orNone(node.version()));
        uptime.setText(Formats.duration(NodesView.uptimeMs(node)));
        charts.show(data.charts, node.id());
        replicas.show(data.replicas);
    }
}
