package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.grid.GridSingleSelectionModel;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.RoleChange;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.lifecycle.topology.GroupLifecycle;
import io.waystation.management.lifecycle.topology.NodeLifecycle;
import io.waystation.management.lifecycle.topology.TopologyReport;
import io.waystation.management.lifecycle.topology.TopologyReport.GroupEntry;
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
import io.waystation.webapp.ui.lifecycle.balancer.BalancerDialog;
import io.waystation.webapp.ui.lifecycle.topology.TopologyForms;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lists the broker groups and offers the actions on them. Shows one group's replicas and history.
 */
@Route(value = "broker-groups", layout = MainLayout.class)
public final class BrokerGroupsView extends LiveView<BrokerGroupsView.Data> {

    private static final long serialVersionUID = 1;

    /**
     * All broker groups, and the election history of the selected one.
     *
     * @param selected the name of the selected group
     */
    record Data(
            List<BrokerGroup> groups,
            TopologyReport topology,
            String selected,
            List<RoleChange> history,
            int nodeCount) {}

    private final Rows<BrokerGroup> groups = new Rows<>(BrokerGroup::name);

    private final DataGrid<BrokerGroup> grid = new DataGrid<>(groups);
    private final ReplicaGrid replicas = new ReplicaGrid();
    private final RoleChangeGrid history = new RoleChangeGrid();

    private final Panel replicasPanel = new Panel("", replicas);
    private final Panel historyPanel = new Panel("", history);
    private transient TopologyReport topology = TopologyReport.NONE;
    private int nodeCount;

    /** The name of the group whose history is shown. */
    private volatile String selectedName = "";

    public BrokerGroupsView() {
        super("brokerGroups.title");
        configureGroups();
        offerRowActions();

        if (CurrentUser.operatorOrNull() != null
                && !operator().feature(NodeSetup.class).isStandalone()) {
            addToBar(
                    button("show-settings", () -> Links.open(Links.GROUP_SETTINGS)),
                    BalancerDialog.button(this));
            action(
                            GroupLifecycle.CREATE_BROKER_GROUP,
                            "create-broker-group",
                            () -> forms().createGroup())
                    .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        }
        add(grid, replicasPanel, historyPanel);
    }

    private void configureGroups() {
        grid.setId("broker-groups");
        grid.setAllRowsVisible(true);
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.link("overview.group", BrokerGroup::name, Links::brokerGroup);
        // Automatic widths would be measured only once, and would clip a later, longer state.
        grid.badge("overview.state", this::state).setAutoWidth(false).setWidth("7rem");
        grid.rowLink(
                "overview.master",
                group -> Formats.orNone(group.master()),
                group -> group.master().isEmpty() ? "" : Links.node(group.master()));
        grid.text("brokerGroups.inSync", BrokerGroupsView::inSync)
                .setAutoWidth(false)
                .setWidth("7.5rem")
                .setFlexGrow(4);
        grid.text("brokerGroups.minInSync", group -> Formats.number(group.effectiveMinInSync()));
        grid.text(
                        "brokerGroups.knowledge",
                        group -> getTranslation("knowledge." + group.knowledge()))
                .setAutoWidth(false)
                .setWidth("7.5rem")
                .setFlexGrow(4);
        grid.text("brokerGroups.strategy", this::strategy);
        grid.text("brokerGroups.term", BrokerGroup::term);
        grid.text("topology.port", this::ports);
        grid.text(
                "topology.jmsHome",
                group -> is(group, GroupEntry::jmsHome) ? getTranslation("yes") : "");
        // Keep one row selected: clicking it again must not deselect it.
        ((GridSingleSelectionModel<BrokerGroup>) grid.getSelectionModel())
                .setDeselectAllowed(false);
        grid.addSelectionListener(event -> showReplicas());
    }

    private void offerRowActions() {
        ReplicaDialogs dialogs = new ReplicaDialogs(this);
        Predicate<BrokerGroup> isRegistered = group -> entry(group).isPresent();
        Predicate<BrokerGroup> isReplicated = group -> group.members().size() > 1;
        new RowActions<BrokerGroup>(this)
                .add(
                        BrokerGroups.HAND_OVER,
                        "hand-over",
                        group -> !ReplicaDialogs.successors(group).isEmpty(),
                        dialogs::chooseMaster)
                .addToMenu(
                        BrokerGroups.ADD_REPLICA,
                        "add-replica",
                        group -> group.members().size() < nodeCount,
                        dialogs::chooseNewReplica)
                .addToMenu(
                        GroupLifecycle.SPREAD_TOPICS,
                        "spread-topics",
                        isRegistered,
                        group -> entry(group).ifPresent(forms()::spreadTopics))
                .addToMenu(
                        GroupLifecycle.MOVE_GROUP_PORT,
                        "move-port",
                        isRegistered,
                        group -> entry(group).ifPresent(forms()::movePort))
                .addToMenu(
                        GroupLifecycle.RESUME_BROKER_GROUP,
                        "resume-broker-group",
                        group -> is(group, GroupEntry::draining),
                        this::resume)
                .addToMenu(
                        BrokerGroups.REMOVE_REPLICA,
                        "remove-replica",
                        isReplicated,
                        dialogs::chooseOldReplica)
                .addToMenu(
                        BrokerGroups.ELECT_UNCLEAN,
                        "elect-unclean",
                        group ->
                                group.knowledge() != BrokerGroup.Knowledge.ALONE
                                        && !BrokerGroup.allHaveMasters(List.of(group)),
                        dialogs::chooseUncleanMaster)
                .addToMenu(
                        GroupLifecycle.DELETE_BROKER_GROUP,
                        "delete-broker-group",
                        isRegistered,
                        group -> entry(group).ifPresent(forms()::deleteGroup))
                .appendTo(grid, groups);
    }

    private TopologyForms forms() {
        return new TopologyForms(this);
    }

    private void resume(BrokerGroup group) {
        operator().feature(GroupLifecycle.class).resume(group.name());
        refresh();
    }

    private Optional<GroupEntry> entry(BrokerGroup group) {
        return topology.group(group.name());
    }

    private boolean is(BrokerGroup group, Predicate<GroupEntry> condition) {
        return entry(group).filter(condition).isPresent();
    }

    private Span state(BrokerGroup group) {
        if (!BrokerGroup.allHaveMasters(List.of(group))) {
            return Status.ERROR.badge(getTranslation("brokerGroups.noMaster"));
        }
        if (is(group, GroupEntry::draining)) {
            return Status.WARNING.badge(getTranslation("brokerGroups.draining"));
        }
        return group.inSyncCount() == group.members().size()
                ? Status.OK.badge(getTranslation("brokerGroups.active"))
                : Status.WARNING.badge(getTranslation("overview.health.DEGRADED"));
    }

    /**
     * Returns the strategy that the replicas report or, while none responds, the configured one.
     */
    private String strategy(BrokerGroup group) {
        return group.strategy().isEmpty()
                ? entry(group).map(GroupEntry::strategy).orElse("")
                : group.strategy();
    }

    private String ports(BrokerGroup group) {
        return entry(group).stream()
                .flatMap(entry -> entry.ports().stream())
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
    }

    private static String inSync(BrokerGroup group) {
        return group.inSyncCount()
                + "/"
                + group.members().size()
                + ": "
                + String.join(", ", group.inSyncNodes());
    }

    private void showReplicas() {
        replicas.show(selected().map(BrokerGroup::replicas).orElse(List.of()));
        String name = selected().map(BrokerGroup::name).orElse("");
        replicasPanel.setHeading(getTranslation("brokerGroups.replicasOf", name));
        historyPanel.setHeading(getTranslation("brokerGroups.historyOf", name));
        if (!name.equals(selectedName)) {
            selectedName = name;
            history.show(history(operator(), name));
        }
    }

    /**
     * Returns the latest data of the selected broker group. The grid's own selection still holds
     * the object from the time of the click.
     */
    private Optional<BrokerGroup> selected() {
        return grid.asSingleSelect().getOptionalValue().flatMap(group -> groups.find(group.name()));
    }

    @Override
    public Data fetch(Operator operator) {
        String name = selectedName;
        List<BrokerGroup> all = operator.feature(BrokerGroups.class).list();
        boolean exists = all.stream().anyMatch(group -> group.name().equals(name));
        return new Data(
                all,
                operator.feature(NodeLifecycle.class).topologyOrNone(),
                name,
                history(operator, exists ? name : ""),
                operator.feature(Nodes.class).list().size());
    }

    private static List<RoleChange> history(Operator operator, String group) {
        return group.isEmpty() ? List.of() : operator.feature(BrokerGroups.class).history(group);
    }

    @Override
    public void show(Data data) {
        topology = data.topology;
        nodeCount = data.nodeCount;
        groups.show(data.groups);
        if (selected().isEmpty() && !data.groups.isEmpty()) {
            grid.select(data.groups.getFirst());
        }
        showReplicas();
        if (data.selected.equals(selectedName)) {
            history.show(data.history);
        }
    }
}
