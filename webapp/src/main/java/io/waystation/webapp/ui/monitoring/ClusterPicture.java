package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.cluster.Node;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.Replica;
import io.waystation.management.site.Sites;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Status;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A diagram of the cluster: its zones, their nodes, each node's replicas with their lag, and the
 * links to other sites.
 */
final class ClusterPicture extends Div {
    private static final long serialVersionUID = 1;

    private record Chip(String group, Replica.State state, Status status) {}

    private record Card(Node node, List<Chip> chips) {}

    private final transient Map<String, Span> lagLabels = new HashMap<>();
    private final Div sites = new Div();
    private transient List<Card> drawn = List.of();

    ClusterPicture() {
        setId("cluster");
        addClassName("cluster");
        sites.setWidthFull();
    }

    /**
     * Updates the diagram. It is redrawn only if its structure has changed, because a click on a
     * link is lost if the link is replaced at the same time.
     */
    void show(List<Node> nodes, List<BrokerGroup> groups, List<Sites.Link> links) {
        List<Card> cards =
                nodes.stream().map(node -> new Card(node, chips(node.id(), groups))).toList();
        if (!cards.equals(drawn)) {
            drawn = cards;
            draw();
        }
        for (BrokerGroup group : groups) {
            for (Replica replica : group.replicas()) {
                lagLabel(group.name(), replica.node()).setText(describe(group, replica));
            }
        }
        sites.removeAll();
        links.forEach(link -> sites.add(siteLink(link)));
        sites.setVisible(!links.isEmpty());
    }

    private static List<Chip> chips(String node, List<BrokerGroup> groups) {
        List<Chip> chips = new ArrayList<>();
        for (BrokerGroup group : groups) {
            group.replicas().stream()
                    .filter(replica -> replica.node().equals(node))
                    .forEach(
                            replica ->
                                    chips.add(
                                            new Chip(
                                                    group.name(),
                                                    replica.state(),
                                                    Status.of(replica))));
        }
        return chips;
    }

    private String describe(BrokerGroup group, Replica replica) {
        if (replica.state() == Replica.State.MASTER) {
            return getTranslation("overview.inSync", group.inSync().size(), group.members().size());
        }
        return replica.lagBytes() < 0
                ? ""
                : getTranslation(
                        replica.inSync() ? "overview.lag" : "overview.outOfSync",
                        Formats.bytes(replica.lagBytes()));
    }

    private void draw() {
        removeAll();
        lagLabels.clear();
        Map<String, Div> zones = new TreeMap<>();
        drawn.forEach(
                card -> zones.computeIfAbsent(card.node.zone(), this::zone).add(machine(card)));
        for (Div zone : zones.values()) {
            zone.getStyle().set("flex-grow", Integer.toString(zone.getComponentCount() - 1));
            add(zone);
        }
        add(sites);
    }

    private Div zone(String name) {
        Div zone = new Div(label(getTranslation("nodes.zone") + " " + Formats.orNone(name)));
        zone.addClassName("zone");
        return zone;
    }

    private Div machine(Card card) {
        Node node = card.node;
        String state = getTranslation("node." + node.state());
        Div machine =
                new Div(
                        new Div(
                                new Anchor(Links.node(node.id()), node.id()),
                                label(
                                        node.drained()
                                                ? getTranslation("node.drained", state)
                                                : state)));
        machine.addClassNames("machine", "is-" + node.state());
        for (Chip chip : card.chips) {
            Span role = chip.status.badge(getTranslation("replica." + chip.state));
            role.setId("chip-" + chip.group + "-" + node.id());
            machine.add(
                    new Div(
                            new Anchor(Links.brokerGroup(chip.group), chip.group),
                            role,
                            lagLabel(chip.group, node.id())));
        }
        return machine;
    }

    private Div siteLink(Sites.Link link) {
        Status status = link.state().equals("mirroring") ? Status.OK : Status.WARNING;
        Div row =
                new Div(
                        new Span(
                                getTranslation(
                                        "overview.siteLink",
                                        link.group(),
                                        link.primary(),
                                        link.mirror())),
                        status.badge(getTranslation("sites.state." + link.state())),
                        label(getTranslation("overview.lag", Formats.bytes(link.lagBytes()))));
        row.addClassName("site-link");
        return row;
    }

    private Span lagLabel(String group, String node) {
        return lagLabels.computeIfAbsent(group + "@" + node, replica -> label(""));
    }

    private static Span label(String text) {
        Span label = new Span(text);
        label.addClassName("label");
        return label;
    }
}
