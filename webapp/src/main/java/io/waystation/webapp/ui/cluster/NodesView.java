package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.router.Route;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.cluster.Node;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.Voters;
import io.waystation.management.service.Operator;
import io.waystation.management.setup.NodeSetup;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;
import io.waystation.webapp.ui.RestartScreen;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.setup.SetupWizardView;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists the cluster's nodes with their state, roles and replicas. */
@Route(value = "nodes", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.CLUSTER,
        order = 20,
        icon = VaadinIcon.SERVER,
        title = "nodes.title")
public final class NodesView extends LiveView<List<Node>> {

    private static final long serialVersionUID = 1;

    private final Rows<Node> nodes = new Rows<>(Node::id);
    private final DataGrid<Node> grid = new DataGrid<>(nodes);

    public NodesView() {
        super("nodes.title");
        grid.setId("nodes");
        grid.link("nodes.node", Node::id, Links::node);
        grid.badge("overview.state", this::state);
        grid.addColumn(node -> list(node.mastered())).setHeader(getTranslation("nodes.mastered"));
        grid.addColumn(node -> list(node.hosted())).setHeader(getTranslation("nodes.hosted"));
        grid.addColumn(this::vote).setHeader(getTranslation("nodes.controller"));
        grid.addColumn(node -> list(node.roles())).setHeader(getTranslation("nodes.roles"));
        grid.addColumn(Node::zone).setHeader(getTranslation("nodes.zone"));
        grid.addColumn(Node::address).setHeader(getTranslation("nodes.address"));
        grid.addColumn(Node::version).setHeader(getTranslation("plugins.version"));
        grid.time("nodes.started", Node::startedMs);
        autoSizeColumns(grid);
        action(Nodes.DRAIN_NODE, "drain", () -> withSelected(grid, this::drain));
        action(Nodes.UNDRAIN_NODE, "undrain", () -> withSelected(grid, this::undrain));
        action(Nodes.RESTART_NODE, "restart", () -> withSelected(grid, this::restart));
        if (CurrentUser.operatorOrNull() != null && operator().setup().isStandalone()) {
            action(
                    NodeSetup.SET_UP_NODE,
                    "set-up",
                    () -> UI.getCurrent().navigate(SetupWizardView.class));
        } else {
            action(BrokerGroups.HAND_OVER, "balance", this::balance);
            action(Voters.ADD_VOTER, "add-voter", () -> VoterForm.ADD.open(this));
            action(Voters.REMOVE_VOTER, "remove-voter", () -> VoterForm.REMOVE.open(this));
            action(NodeSetup.INVITE_NODE, "invite", this::invite);
        }

        add(grid);
    }

    private static boolean isLocal(Node node) {
        return node.id().equals(CurrentUser.management().nodeId());
    }

    private Span state(Node node) {
        String state = getTranslation("node." + node.state());
        Span badge =
                Status.of(node.state())
                        .badge(node.drained() ? getTranslation("node.drained", state) : state);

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

    /** Builds the preview text of a confirmation dialog. */
    private static Div preview(String first, Stream<String> more) {
        Div preview = new Div();
        preview.setId("preview");
        preview.addClassName("narrow");
        Stream.concat(Stream.of(first), more).map(Paragraph::new).forEach(preview::add);
        return preview;
    }

    private void drain(Node node) {
        List<HandOver> planned = operator().nodes().previewDrain(node.id());
        Stream<String> effects =
                planned.isEmpty()
                        ? Stream.of(getTranslation("nodes.drainNothing"))
                        : planned.stream().map(this::preview);
        Operator operator = operator();
        new Form(this, getTranslation("nodes.drain", node.id()))
                .with(preview(getTranslation("nodes.drainHelp", node.id()), effects))
                .open(
                        "button.drain",
                        () ->
                                inBackground(
                                        () ->
                                                requireAllHandedOver(
                                                        operator.nodes().drain(node.id())),
                                        getTranslation("nodes.drained", node.id())));
    }

    private String preview(HandOver handOver) {
        return handOver.isPossible()
                ? getTranslation(
                        "nodes.drainHandsOver", handOver.group(), handOver.from(), handOver.to())
                : ErrorMessages.translate(handOver.obstacle());
    }

    /** Throws an exception for the first group whose handover did not complete. */
    private static void requireAllHandedOver(List<HandOver> done) {
        done.stream()
                .filter(each -> !each.isPossible())
                .findFirst()
                .ifPresent(
                        failed -> {
                            throw new ManagementException(
                                    Reason.FAILED, failed.group() + ": " + failed.obstacle());
                        });
    }

    private void balance() {
        List<HandOver> planned = operator().nodes().previewBalance();
        if (planned.isEmpty()) {
            showInfo(getTranslation("nodes.balanced"));
            return;
        }
        Operator operator = operator();
        new Form(this, getTranslation("button.balance"))
                .with(
                        preview(
                                getTranslation("nodes.balanceHelp"),
                                planned.stream().map(this::preview)))
                .open(
                        "button.balance",
                        () ->
                                inBackground(
                                        () -> {
                                            List<HandOver> done = new ArrayList<>();
                                            operator.nodes().balance(done::add);
                                            requireAllHandedOver(done);
                                        },
                                        getTranslation("nodes.balanced")));
    }

    private void invite() {
        TextArea text = new TextArea();
        text.setId("invitation");
        text.setValue(operator().setup().invite());
        text.setReadOnly(true);
        new Form(this, getTranslation("button.invite"))
                .with(new Paragraph(getTranslation("nodes.inviteHelp")), text)
                .show("button.close");
    }

    private void undrain(Node node) {
        Paragraph preview = new Paragraph(getTranslation("nodes.undrainHelp", node.id()));
        preview.setId("preview");
        preview.addClassName("narrow");
        new Form(this, getTranslation("nodes.undrain", node.id()))
                .with(preview)
                .open(
                        "button.undrain",
                        () -> {
                            operator().nodes().undrain(node.id());
                            showInfo(getTranslation("nodes.undrained", node.id()));
                        });
    }

    private void restart(Node node) {
        new Form(this, getTranslation("nodes.restart", node.id()))
                .with(preview(getTranslation("nodes.restartHelp", node.id()), effects(node)))
                .open("button.restart", () -> restartNow(node));
    }

    /**
     * Describes a restart's effect on each group. If the preview fails, returns a warning instead,
     * so that the node can still be restarted.
     */
    private Stream<String> effects(Node node) {
        try {
            return operator().nodes().previewRestart(node.id()).stream()
                    .map(
                            effect ->
                                    getTranslation(
                                            "restart." + effect.outcome(),
                                            effect.group(),
                                            node.id(),
                                            effect.next()));
        } catch (ManagementException e) {
            if (e.reason() != Reason.FAILED) {
                throw e;
            }
            return Stream.of(getTranslation("restart.unknown", e.getMessage()));
        }
    }

    private void restartNow(Node node) {
        if (isLocal(node)) {
            RestartScreen.restartNode(this, "/nodes");
        } else {
            operator().nodes().restart(node.id());
            showInfo(getTranslation("nodes.restarts", node.id()));
        }
    }

    @Override
    public List<Node> fetch(Operator operator) {
        return operator.nodes().list();
    }

    @Override
    public void show(List<Node> data) {
        nodes.show(data);
    }
}
