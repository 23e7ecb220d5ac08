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

/** Broker groups: who is master, who has everything, how far each replica is. */
@Route(value = "broker-groups", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.CLUSTER,
        order = 10,
        icon = VaadinIcon.CLUSTER,
        title = "brokerGroups.title")
public final class BrokerGroupsView extends LiveView<BrokerGroupsView.Seen> {

    private static final long serialVersionUID = 1;

    /**
     * All groups, and the history of one.
     *
     * @param chosen its name
     */
    record Seen(List<BrokerGroup> groups, String chosen, List<RoleChange> history) {}

    private final Rows<BrokerGroup> groups = new Rows<>(BrokerGroup::name);

    private final DataGrid<BrokerGroup> grid = new DataGrid<>(groups);
    private final ReplicaGrid replicas = new ReplicaGrid();
    private final RoleChangeGrid history = new RoleChangeGrid();

    /** Whose history is shown. */
    private volatile String chosenName = "";

    public BrokerGroupsView() {
        super("brokerGroups.title");
        configureGroups();

        action(BrokerGroups.HAND_OVER, "hand-over", () -> withChosen(chosen(), this::chooseMaster));
        action(
                BrokerGroups.ELECT_UNCLEAN,
                "elect-unclean",
                () -> withChosen(chosen(), this::chooseUncleanMaster));
        action(
                BrokerGroups.ADD_REPLICA,
                "add-replica",
                () -> withChosen(chosen(), this::chooseNewReplica));
        action(
                BrokerGroups.REMOVE_REPLICA,
                "remove-replica",
                () -> withChosen(chosen(), this::chooseOldReplica));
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
        widen(grid);
        // One is always chosen: a click on it again does not take that back.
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
            tell(getTranslation("brokerGroups.nobodyElse", group.name()));
            return;
        }
        chooseNode(
                group.name(),
                "hand-over",
                others,
                node -> preview(operator().brokerGroups().previewHandOver(group.name(), node)),
                node -> handOver(group.name(), node));
    }

    /** Says what would happen at each node before anything is done. */
    private void chooseNode(
            String group,
            String action,
            List<String> nodes,
            UnaryOperator<String> preview,
            Consumer<String> work) {
        Paragraph told = new Paragraph();
        told.setId("preview");
        told.addClassName("narrow");
        Select<String> node = new Select<>();
        node.setId("node");
        node.setLabel(getTranslation("brokerGroups.node." + action));
        node.setItems(nodes);
        node.addValueChangeListener(
                event -> attempt(() -> told.setText(preview.apply(event.getValue()))));
        node.setValue(nodes.getFirst());
        new Form(this, getTranslation("brokerGroups.title." + action, group))
                .with(node, told)
                .open("button." + action, () -> work.accept(node.getValue()));
    }

    private String preview(HandOver handOver) {
        return handOver.isPossible()
                ? getTranslation("brokerGroups.preview", handOver.from(), handOver.to())
                : ErrorMessages.translate(handOver.obstacle());
    }

    /** It can take ten seconds; whoever leaves the view meanwhile does not end it. */
    private void handOver(String group, String node) {
        Operator operator = operator();
        inBackground(
                () -> operator.brokerGroups().handOver(group, node),
                getTranslation("brokerGroups.handedOver", group, node));
    }

    /** The one that has most comes first. */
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
            tell(getTranslation("brokerGroups.everywhere", group.name()));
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
        replicas.show(chosen().map(BrokerGroup::replicas).orElse(List.of()));
        String name = chosen().map(BrokerGroup::name).orElse("");
        if (!name.equals(chosenName)) {
            chosenName = name;
            history.show(history(operator(), name));
        }
    }

    /** As it is now: the grid keeps the line that was clicked. */
    private Optional<BrokerGroup> chosen() {
        return grid.asSingleSelect().getOptionalValue().flatMap(group -> groups.find(group.name()));
    }

    @Override
    public Seen look(Operator operator) {
        String name = chosenName;
        return new Seen(operator.brokerGroups().list(), name, history(operator, name));
    }

    private static List<RoleChange> history(Operator operator, String group) {
        return group.isEmpty() ? List.of() : operator.brokerGroups().history(group);
    }

    @Override
    public void show(Seen seen) {
        groups.show(seen.groups);
        if (grid.getSelectedItems().isEmpty() && !seen.groups.isEmpty()) {
            grid.select(seen.groups.getFirst());
        }
        showReplicas();
        if (seen.chosen.equals(chosenName)) {
            history.show(seen.history);
        }
    }
}
