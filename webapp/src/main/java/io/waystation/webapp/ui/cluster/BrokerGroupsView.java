package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.grid.GridSingleSelectionModel;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.router.Route;

import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.cluster.Node;
import io.waystation.management.cluster.ReplicaChange;
import io.waystation.management.cluster.RoleChange;
import io.waystation.management.cluster.UncleanElection;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.Rows;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Lists the broker groups with their masters, in-sync sets and replica positions. */
@Route(value = "broker-groups", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.CLUSTER,
        order = 10,
        icon = VaadinIcon.CLUSTER,
        title = "brokerGroups.title")
public final class BrokerGroupsView extends LiveView<BrokerGroupsView.Data> {

    private static final long serialVersionUID = 1;

    /**
     * All broker groups, and the election history of the selected one.
     *
     * @param selected the name of the selected group
     */
    record Data(List<BrokerGroup> groups, String selected, List<RoleChange> history) {}

    private final Rows<BrokerGroup> groups = new Rows<>(BrokerGroup::name);

    private final DataGrid<BrokerGroup> grid = new DataGrid<>(groups);
    private final ReplicaGrid replicas = new ReplicaGrid();
    private final RoleChangeGrid history = new RoleChangeGrid();

    /** The name of the group whose history is shown. */
    private volatile String selectedName = "";

    public BrokerGroupsView() {
        super("brokerGroups.title");
        configureGroups();

        action(
                BrokerGroups.HAND_OVER,
                "hand-over",
                () -> withSelected(selected(), this::chooseMaster));
        action(
                BrokerGroups.ELECT_UNCLEAN,
                "elect-unclean",
                () -> withSelected(selected(), this::chooseUncleanMaster));
        action(
                BrokerGroups.ADD_REPLICA,
                "add-replica",
                () -> withSelected(selected(), this::chooseNewReplica));
        action(
                BrokerGroups.REMOVE_REPLICA,
                "remove-replica",
                () -> withSelected(selected(), this::chooseOldReplica));
        add(
                grid,
                new Panel(getTranslation("brokerGroups.replicas"), replicas),
                new Panel(getTranslation("history.title"), history));
    }

    private void configureGroups() {
        grid.setId("broker-groups");
        grid.setAllRowsVisible(true);
        grid.link("overview.group", BrokerGroup::name, Links::brokerGroup);
        grid.link("overview.master", BrokerGroup::master, Links::node);
        grid.addColumn(group -> orNone(group.term()))
                .setHeader(getTranslation("brokerGroups.term"));
        grid.addColumn(BrokerGroupsView::inSync).setHeader(getTranslation("brokerGroups.inSync"));
        grid.addColumn(BrokerGroup::minInSync).setHeader(getTranslation("brokerGroups.minInSync"));
        grid.addColumn(group -> orNone(group.strategy()))
                .setHeader(getTranslation("brokerGroups.strategy"));
        grid.addColumn(group -> getTranslation("knowledge." + group.knowledge()))
                .setHeader(getTranslation("brokerGroups.knowledge"));
        autoSizeColumns(grid);
        // Keep one row selected: clicking it again must not deselect it.
        ((GridSingleSelectionModel<BrokerGroup>) grid.getSelectionModel())
                .setDeselectAllowed(false);
        grid.addSelectionListener(event -> showReplicas());
    }

    private static String inSync(BrokerGroup group) {
        return group.inSync().size()
                + "/"
                + group.members().size()
                + ": "
                + String.join(", ", group.inSync());
    }

    private static String orNone(String text) {
        return text.isEmpty() ? "–" : text;
    }

    private void chooseMaster(BrokerGroup group) {
        List<String> others =
                group.members().stream().filter(each -> !each.equals(group.master())).toList();
        if (others.isEmpty()) {
            showInfo(getTranslation("brokerGroups.nobodyElse", group.name()));
            return;
        }
        chooseNode(
                group.name(),
                "hand-over",
                others,
                node -> preview(operator().brokerGroups().previewHandOver(group.name(), node)),
                node -> handOver(group.name(), node));
    }

    /** Opens a dialog for choosing a node, with a preview of the action for the selected node. */
    private void chooseNode(
            String group,
            String action,
            List<String> nodes,
            UnaryOperator<String> preview,
            Consumer<String> work) {
        Paragraph previewText = new Paragraph();
        previewText.setId("preview");
        previewText.addClassName("narrow");
        Select<String> node = new Select<>();
        node.setId("node");
        node.setLabel(getTranslation("brokerGroups.node." + action));
        node.setItems(nodes);
        node.addValueChangeListener(
                event -> attempt(() -> previewText.setText(preview.apply(event.getValue()))));
        node.setValue(nodes.getFirst());
        new Form(this, getTranslation("brokerGroups.title." + action, group))
                .with(node, previewText)
                .open("button." + action, () -> work.accept(node.getValue()));
    }

    private String preview(HandOver handOver) {
        return handOver.isPossible()
                ? getTranslation("brokerGroups.preview", handOver.from(), handOver.to())
                : ErrorMessages.translate(handOver.obstacle());
    }

    /**
     * Runs the master handover in the background. It can take ten seconds, and continues if the
     * user leaves the view.
     */
    private void handOver(String group, String node) {
        Operator operator = operator();
        inBackground(
                () -> operator.brokerGroups().handOver(group, node),
                getTranslation("brokerGroups.handedOver", group, node));
    }

    /** Opens the unclean election dialog, with the most up-to-date replica listed first. */
    private void chooseUncleanMaster(BrokerGroup group) {
        String best = operator().brokerGroups().previewUncleanElection(group.name(), "").to();
        List<String> nodes = new ArrayList<>(group.members());
        if (nodes.remove(best)) {
            nodes.addFirst(best);
        }
        chooseNode(
                group.name(),
                "elect-unclean",
                nodes,
                node ->
                        preview(
                                operator()
                                        .brokerGroups()
                                        .previewUncleanElection(group.name(), node)),
                node -> electUnclean(group.name(), node));
    }

    private String preview(UncleanElection election) {
        return election.isPossible()
                ? getTranslation(
                        "brokerGroups.unclean",
                        String.join(", ", election.missing()),
                        election.to(),
                        election.lostMax(),
                        election.lostHeard())
                : ErrorMessages.translate(election.obstacle());
    }

    private void electUnclean(String group, String node) {
        Operator operator = operator();
        inBackground(
                () -> operator.brokerGroups().electUnclean(group, node),
                getTranslation("brokerGroups.elected", group, node));
    }

    private void chooseNewReplica(BrokerGroup group) {
        List<String> others =
                operator().nodes().list().stream()
                        .map(Node::id)
                        .filter(node -> !group.members().contains(node))
                        .toList();
        if (others.isEmpty()) {
            showInfo(getTranslation("brokerGroups.everywhere", group.name()));
            return;
        }
        chooseNode(
                group.name(),
                "add-replica",
                others,
                node ->
                        preview(
                                "brokerGroups.adding",
                                operator().brokerGroups().previewAddReplica(group.name(), node)),
                node -> addReplica(group.name(), node));
    }

    private void chooseOldReplica(BrokerGroup group) {
        chooseNode(
                group.name(),
                "remove-replica",
                group.members().reversed(),
                node ->
                        preview(
                                "brokerGroups.removing",
                                operator().brokerGroups().previewRemoveReplica(group.name(), node)),
                node -> removeReplica(group.name(), node));
    }

    private String preview(String key, ReplicaChange change) {
        String warning =
                change.warning().isEmpty()
                        ? ""
                        : " " + getTranslation("brokerGroups.noRedundancy", change.group());
        return change.isPossible()
                ? getTranslation(
                                key,
                                change.group(),
                                change.node(),
                                String.join(", ", change.members()))
                        + warning
                : ErrorMessages.translate(change.obstacle());
    }

    private void addReplica(String group, String node) {
        Operator operator = operator();
        inBackground(
                () -> operator.brokerGroups().addReplica(group, node),
                getTranslation("brokerGroups.added", group, node));
    }

    private void removeReplica(String group, String node) {
        Operator operator = operator();
        inBackground(
                () -> operator.brokerGroups().removeReplica(group, node),
                getTranslation("brokerGroups.removed", group, node));
    }

    private void showReplicas() {
        replicas.show(selected().map(BrokerGroup::replicas).orElse(List.of()));
        String name = selected().map(BrokerGroup::name).orElse("");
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
        return new Data(operator.brokerGroups().list(), name, history(operator, name));
    }

    private static List<RoleChange> history(Operator operator, String group) {
        return group.isEmpty() ? List.of() : operator.brokerGroups().history(group);
    }

    @Override
    public void show(Data data) {
        groups.show(data.groups);
        if (grid.getSelectedItems().isEmpty() && !data.groups.isEmpty()) {
            grid.select(data.groups.getFirst());
        }
        showReplicas();
        if (data.selected.equals(selectedName)) {
            history.show(data.history);
        }
    }
}
