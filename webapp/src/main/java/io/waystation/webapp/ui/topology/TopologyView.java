package io.waystation.webapp.ui.topology;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.router.Route;

import io.waystation.management.service.Operator;
import io.waystation.management.topology.GroupLifecycle;
import io.waystation.management.topology.NodeLifecycle;
import io.waystation.management.topology.TopologyReport;
import io.waystation.management.topology.TopologyReport.GroupEntry;
import io.waystation.management.topology.TopologyReport.NodeEntry;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import java.util.stream.Collectors;

/**
 * Shows the nodes and broker groups that are registered with the controller, and adds, changes and
 * removes them.
 */
@Route(value = "topology", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.CLUSTER,
        order = 25,
        icon = VaadinIcon.SITEMAP,
        title = "topology.title")
public final class TopologyView extends LiveView<TopologyReport> {
    private static final long serialVersionUID = 1;

    private final Rows<GroupEntry> groupRows = new Rows<>(GroupEntry::name);
    private final Rows<NodeEntry> nodeRows = new Rows<>(NodeEntry::id);
    private final DataGrid<GroupEntry> groups = new DataGrid<>(groupRows);
    private final DataGrid<NodeEntry> nodes = new DataGrid<>(nodeRows);
    private final Paragraph nameServers = new Paragraph();

    public TopologyView() {
        super("topology.title");
        nameServers.setId("name-servers");
        add(nameServers);
        configureGroups();
        configureNodes();
    }

    private void configureGroups() {
        groups.setId("groups");
        groups.text("topology.name", GroupEntry::name);
        groups.badge(
                "topology.state",
                group ->
                        group.draining()
                                ? badge(Status.WARNING, "draining")
                                : badge(Status.OK, "active"));
        groups.text("topology.members", group -> String.join(", ", group.members()));
        groups.text("topology.strategy", GroupEntry::strategy);
        groups.text(
                "topology.port",
                group ->
                        group.ports().stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(", ")));
        groups.text(
                "topology.jmsHome", group -> group.jmsHome() ? getTranslation("topology.yes") : "");
        section(
                "topology.groups",
                groups,
                action(
                        GroupLifecycle.CREATE_BROKER_GROUP,
                        "create-broker-group",
                        () -> forms().createGroup()),
                action(
                        GroupLifecycle.SPREAD_TOPICS,
                        "spread-topics",
                        () -> withSelected(groups, forms()::spreadTopics)),
                action(
                        GroupLifecycle.MOVE_GROUP_PORT,
                        "move-port",
                        () -> withSelected(groups, forms()::movePort)),
                action(
                        GroupLifecycle.DELETE_BROKER_GROUP,
                        "delete-broker-group",
                        () -> withSelected(groups, forms()::deleteGroup)),
                action(
                        GroupLifecycle.RESUME_BROKER_GROUP,
                        "resume-broker-group",
                        () -> withSelected(groups, this::resume)));
    }

    private void configureNodes() {
        nodes.setId("nodes");
        nodes.text("topology.name", NodeEntry::id);
        nodes.badge("topology.state", this::state);
        nodes.text("topology.zone", NodeEntry::zone);
        nodes.text("topology.host", NodeEntry::host);
        nodes.text("topology.roles", node -> String.join(", ", node.roles()));
        nodes.text("topology.version", NodeEntry::version);
        section(
                "topology.nodes",
                nodes,
                action(
                        NodeLifecycle.CHANGE_NODE,
                        "change-node",
                        () -> withSelected(nodes, forms()::changeNode)),
                action(
                        NodeLifecycle.DECOMMISSION_NODE,
                        "decommission",
                        () -> withSelected(nodes, forms()::decommission)),
                action(
                        NodeLifecycle.CANCEL_DECOMMISSION,
                        "cancel-decommission",
                        () -> withSelected(nodes, this::cancelDecommission)));
    }

    private void section(String titleKey, DataGrid<?> grid, Button... actions) {
        HorizontalLayout bar = new HorizontalLayout();
        bar.addClassName("bar");
        bar.setAlignItems(FlexComponent.Alignment.BASELINE);
        bar.addAndExpand(new H3(getTranslation(titleKey)));
        bar.add(actions);
        grid.setAllRowsVisible(true);
        add(bar, grid);
    }

    private Span state(NodeEntry node) {
        if (node.leaving()) {
            return badge(Status.WARNING, "leaving");
        }
        return node.reachable() ? badge(Status.OK, "active") : badge(Status.ERROR, "unreachable");
    }

    private Span badge(Status status, String state) {
        return status.badge(getTranslation("topology.state." + state));
    }

    private TopologyForms forms() {
        return new TopologyForms(this);
    }

    private void resume(GroupEntry group) {
        operator().groupLifecycle().resume(group.name());
        refresh();
    }

    private void cancelDecommission(NodeEntry node) {
        operator().nodeLifecycle().cancelDecommission(node.id());
        refresh();
    }

    @Override
    public TopologyReport fetch(Operator operator) {
        return operator.setup().isStandalone()
                ? TopologyReport.NONE
                : operator.nodeLifecycle().topology();
    }

    @Override
    public void show(TopologyReport topology) {
        nameServers.setText(
                topology.nodes().isEmpty()
                        ? getTranslation("topology.standalone")
                        : getTranslation(
                                "topology.nameServers", String.join(";", topology.nameServers())));
        groupRows.show(topology.groups());
        nodeRows.show(topology.nodes());
    }
}
