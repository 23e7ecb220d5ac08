package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.select.Select;

import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.cluster.Node;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.ReplicaChange;
import io.waystation.management.cluster.UncleanElection;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The dialogs that change a broker group's master, and add or remove its replicas. */
record ReplicaDialogs(ConsoleView view) {
    /** Returns the nodes that can take a group over now. */
    static List<String> successors(BrokerGroup group) {
        return group.members().stream()
                .filter(node -> HandOver.of(group, node).isPossible())
                .toList();
    }

    void chooseMaster(BrokerGroup group) {
        chooseNode(
                group.name(),
                "hand-over",
                successors(group),
                node ->
                        preview(
                                view.operator()
                                        .feature(BrokerGroups.class)
                                        .previewHandOver(group.name(), node)),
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
        node.setLabel(view.getTranslation("brokerGroups.node." + action));
        node.setItems(nodes);
        node.addValueChangeListener(
                event -> view.attempt(() -> previewText.setText(preview.apply(event.getValue()))));
        node.setValue(nodes.getFirst());
        Form form =
                new Form(view, view.getTranslation("brokerGroups.title." + action, group))
                        .with(node, previewText);
        (action.matches("elect-unclean|remove-replica") ? form.destructive() : form)
                .open("button." + action, () -> work.accept(node.getValue()));
    }

    private String preview(HandOver handOver) {
        return handOver.isPossible()
                ? view.getTranslation("brokerGroups.preview", handOver.from(), handOver.to())
                : ErrorMessages.translate(handOver.obstacle());
    }

    /**
     * Runs the master handover in the background. It can take ten seconds, and continues if the
     * user leaves the view.
     */
    private void handOver(String group, String node) {
        Operator operator = view.operator();
        view.inBackground(
                () -> operator.feature(BrokerGroups.class).handOver(group, node),
                view.getTranslation("brokerGroups.handedOver", group, node));
    }

    /** Opens the unclean election dialog, with the most up-to-date replica listed first. */
    void chooseUncleanMaster(BrokerGroup group) {
        String best =
                view.operator()
                        .feature(BrokerGroups.class)
                        .previewUncleanElection(group.name(), "")
                        .to();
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
                                view.operator()
                                        .feature(BrokerGroups.class)
                                        .previewUncleanElection(group.name(), node)),
                node -> electUnclean(group.name(), node));
    }

    private String preview(UncleanElection election) {
        return election.isPossible()
                ? view.getTranslation(
                        "brokerGroups.unclean",
                        String.join(", ", election.missing()),
                        election.to(),
                        election.lostMax(),
                        election.lostHeard())
                : ErrorMessages.translate(election.obstacle());
    }

    private void electUnclean(String group, String node) {
        Operator operator = view.operator();
        view.inBackground(
                () -> operator.feature(BrokerGroups.class).electUnclean(group, node),
                view.getTranslation("brokerGroups.elected", group, node));
    }

    void chooseNewReplica(BrokerGroup group) {
        List<String> others =
                view.operator().feature(Nodes.class).list().stream()
                        .filter(node -> node.state() == Node.State.UP)
                        .map(Node::id)
                        .filter(node -> !group.members().contains(node))
                        .toList();
        if (others.isEmpty()) {
            view.showInfo(view.getTranslation("brokerGroups.everywhere", group.name()));
            return;
        }
        chooseNode(
                group.name(),
                "add-replica",
                others,
                node ->
                        preview(
                                "brokerGroups.adding",
                                view.operator()
                                        .feature(BrokerGroups.class)
                                        .previewAddReplica(group.name(), node)),
                node -> addReplica(group.name(), node));
    }

    void chooseOldReplica(BrokerGroup group) {
        chooseNode(
                group.name(),
                "remove-replica",
                group.members().reversed(),
                node ->
                        preview(
                                "brokerGroups.removing",
                                view.operator()
                                        .feature(BrokerGroups.class)
                                        .previewRemoveReplica(group.name(), node)),
                node -> removeReplica(group.name(), node));
    }

    private String preview(String key, ReplicaChange change) {
        String warning =
                change.warning().isEmpty()
                        ? ""
                        : " " + view.getTranslation("brokerGroups.noRedundancy", change.group());
        return change.isPossible()
                ? view.getTranslation(
                                key,
                                change.group(),
                                change.node(),
                                String.join(", ", change.members()))
                        + warning
                : ErrorMessages.translate(change.obstacle());
    }

    private void addReplica(String group, String node) {
        Operator operator = view.operator();
        view.inBackground(
                () -> operator.feature(BrokerGroups.class).addReplica(group, node),
                view.getTranslation("brokerGroups.added", group, node));
    }

    private void removeReplica(String group, String node) {
        Operator operator = view.operator();
        view.inBackground(
                () -> operator.feature(BrokerGroups.class).removeReplica(group, node),
                view.getTranslation("brokerGroups.removed", group, node));
    }
}
