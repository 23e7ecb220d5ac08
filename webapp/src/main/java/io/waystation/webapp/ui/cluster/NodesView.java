package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;
import com.vaadin.flow.router.RouteAlias;

import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.Node;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.Voters;
import io.waystation.management.cluster.settings.ExternalNameServers;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.lifecycle.setup.NodeReplacement;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.lifecycle.topology.HeldSettings;
import io.waystation.management.lifecycle.topology.NodeLifecycle;
import io.waystation.management.lifecycle.topology.TopologyReport;
import io.waystation.management.monitoring.alert.Alarm;
import io.waystation.management.monitoring.alert.Alarms;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.lifecycle.setup.AddNodeView;
import io.waystation.webapp.ui.lifecycle.setup.SetupWizardView;
import io.waystation.webapp.ui.lifecycle.topology.TopologyForms;
import io.waystation.webapp.ui.picture.Diagram;
import io.waystation.webapp.ui.picture.ReplicationPicture;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Lists the cluster's nodes, offers the actions on them, and draws their replicas. */
@Route(value = "nodes", layout = MainLayout.class)
@RouteAlias(value = "topology", layout = MainLayout.class)
public final class NodesView extends LiveView<NodesView.Data> {

    private static final long serialVersionUID = 1;

    record Data(
            List<Node> nodes,
            List<BrokerGroup> groups,
            TopologyReport topology,
            List<Alarm> alarms,
            String externalNameServers) {}

    private final Rows<Node> nodes = new Rows<>(Node::id);
    private final DataGrid<Node> grid = new DataGrid<>(nodes);
    private final Paragraph nameServers = new Paragraph();
    private final Paragraph externalNameServers = new Paragraph();
    private final ReplicationPicture picture = new ReplicationPicture("cluster");
    private final Button addVoter = button("add-voter", () -> VoterForm.ADD.open(this));
    private transient TopologyReport topology = TopologyReport.NONE;
    private transient List<Alarm> alarms = List.of();

    public NodesView() {
        super("nodes.title");
        configureGrid();
        offerRowActions();
        addVoter.setVisible(false);
        if (CurrentUser.operatorOrNull() != null
                && operator().feature(NodeSetup.class).isStandalone()) {
            action(
                    NodeSetup.SET_UP_NODE,
                    "set-up",
                    () -> UI.getCurrent().navigate(SetupWizardView.class));
        } else {
            action(BrokerGroups.HAND_OVER, "balance", () -> new NodeDialogs(this).balance());
            addToBar(addVoter);
            action(Voters.REMOVE_VOTER, "remove-voter", () -> VoterForm.REMOVE.open(this));
        }
        addToBar(button("show-settings", () -> Links.open(Links.NODE_SETTINGS)));
        AddNodeView.offerIn(this);

        nameServers.setId("name-servers");
        externalNameServers.setId("external-name-servers");
        add(
                grid,
                nameServers,
                externalNameServers,
                new Panel(getTranslation("overview.topology"), picture));
    }

    private void configureGrid() {
        grid.setId("nodes");
        grid.setAllRowsVisible(true);
        grid.setSelectionMode(Grid.SelectionMode.NONE);
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.link("nodes.node", Node::id, Links::node);
        // Automatic widths would be measured only once, and would clip a later, longer state.
        grid.badge("overview.state", this::state)
                .setAutoWidth(false)
                .setWidth("7.25rem")
                .setFlexGrow(0);
        grid.text("nodes.zone", Node::zone);
        grid.text("nodes.mastered", node -> list(node.mastered()))
                .setAutoWidth(false)
                .setWidth("5.5rem");
        grid.text("nodes.controller", this::vote);
        grid.text("nodes.roles", node -> list(node.roles()))
                .setAutoWidth(false)
                .setWidth("7rem")
                .setFlexGrow(8);
        grid.text("nodes.address", Node::address);
        grid.text("plugins.version", Node::version);
        grid.quantity("overview.uptime", NodesView::uptimeMs, Formats::duration)
                .setAutoWidth(false)
                .setWidth("6.5rem");
    }

    private void offerRowActions() {
        NodeDialogs dialogs = new NodeDialogs(this);
        Predicate<Node> isRegistered = node -> topology.node(node.id()).isPresent();
        new RowActions<Node>(this)
                .add(Nodes.DRAIN_NODE, "drain", node -> !node.drained(), dialogs::drain)
                .add(Nodes.UNDRAIN_NODE, "undrain", Node::drained, dialogs::undrain)
                .add(Nodes.RESTART_NODE, "restart", this::isReachable, dialogs::restart)
                .addToMenu(
                        NodeLifecycle.CHANGE_NODE,
                        "change-node",
                        isRegistered.and(this::isReachable),
                        node -> withEntry(node, new TopologyForms(this)::changeNode))
                .addToMenu(
                        NodeLifecycle.CHANGE_NODE,
                        "confirm-settings",
                        this::holdsSettings,
                        node -> new TopologyForms(this).confirmSettings(node.id()))
                .addToMenu(
                        NodeReplacement.REPLACE_NODE,
                        "replace-node",
                        isRegistered,
                        node -> new TopologyForms(this).replace(node.id()))
                .addToMenu(
                        NodeLifecycle.CANCEL_DECOMMISSION,
                        "cancel-decommission",
                        this::isLeaving,
                        this::cancelDecommission)
                .addToMenu(
                        NodeLifecycle.DECOMMISSION_NODE,
                        "decommission",
                        isRegistered,
                        node -> withEntry(node, new TopologyForms(this)::decommission))
                .appendTo(grid, nodes);
    }

    private void withEntry(Node node, Consumer<TopologyReport.NodeEntry> work) {
        topology.node(node.id()).ifPresent(work);
    }

    /** A node whose replicas are silent may still be connected, and then need a restart. */
    private boolean isReachable(Node node) {
        return node.state() == Node.State.UP
                || topology.node(node.id()).filter(TopologyReport.NodeEntry::reachable).isPresent();
    }

    private boolean holdsSettings(Node node) {
        return alarms.stream()
                .anyMatch(alarm -> alarm.subject().equals(HeldSettings.ALARM + " " + node.id()));
    }

    private boolean isLeaving(Node node) {
        return topology.node(node.id()).filter(TopologyReport.NodeEntry::leaving).isPresent();
    }

    private void cancelDecommission(Node node) {
        operator().feature(NodeLifecycle.class).cancelDecommission(node.id());
        refresh();
    }

    /** Returns the time since a node started; -1 if that is unknown or the node is not up. */
    static long uptimeMs(Node node) {
        return node.startedMs() == 0 || node.state() != Node.State.UP
                ? -1
                : Math.max(0, System.currentTimeMillis() - node.startedMs());
    }

    private Span state(Node node) {
        String state = getTranslation("node." + node.state());
        if (node.drained()) {
            state = getTranslation("node.drained", state);
        }
        Status status = Status.of(node.state());
        if (isLeaving(node)) {
            state = getTranslation("node.leaving", state);
            status = status == Status.OK ? Status.WARNING : status;
        }
        if (node.stopsInSeconds() > 0) {
            state = getTranslation("node.stopping", node.stopsInSeconds());
            status = Status.WARNING;
        }
        Span badge = status.badge(state);
        badge.setId("state-" + node.id());
        return badge;
    }

    private String vote(Node node) {
        return node.leader()
                ? getTranslation("nodes.leader")
                : node.voter() ? getTranslation("nodes.voter") : "–";
    }

    private static String list(List<String> names) {
        return names.isEmpty() ? "–" : String.join(", ", names);
    }

    @Override
    public Data fetch(Operator operator) {
        TopologyReport report = operator.feature(NodeLifecycle.class).topologyOrNone();
        // A decommissioned node that still runs lists itself, although it is no longer a member.
        List<Node> members =
                operator.feature(Nodes.class).list().stream()
                        .filter(node -> !report.removedNodes().contains(node.id()))
                        .toList();
        return new Data(
                members,
                operator.feature(BrokerGroups.class).list(),
                report,
                operator.feature(Alarms.class).list(),
                operator.feature(ExternalNameServers.class).find());
    }

    @Override
    public void show(Data data) {
        topology = data.topology;
        alarms = data.alarms;
        nodes.show(data.nodes);
        addVoter.setVisible(
                may(Voters.ADD_VOTER) && !VoterForm.ADD.candidates(data.nodes).isEmpty());
        nameServers.setVisible(!topology.nameServers().isEmpty());
        nameServers.setText(
                getTranslation("topology.nameServers", String.join(";", topology.nameServers())));
        externalNameServers.setVisible(!data.externalNameServers.isEmpty());
        externalNameServers.setText(
                getTranslation("topology.externalNameServers", data.externalNameServers));
        picture.show(Diagram.ofCluster(data.nodes, data.groups));
    }
}
