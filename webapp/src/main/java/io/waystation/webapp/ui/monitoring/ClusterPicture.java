package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.cluster.Node;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.Replica;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The cluster drawn: zones, the nodes in them, and on each node its masters and slaves. */
final class ClusterPicture extends Div {

    private static final long serialVersionUID = 1;

    private record Chip(String group, Replica.State state) {}

    private record Card(String node, String zone, Node.State state, List<Chip> chips) {}

    private transient List<Card> drawn = List.of();

    ClusterPicture() {
        setId("cluster");
        addClassName("cluster");
    }

    /** Draws it anew if it looks different by now. */
    void show(List<Node> nodes, List<BrokerGroup> groups) {
        List<Card> cards =
                nodes.stream()
                        .map(
                                node ->
                                        new Card(
                                                node.id(),
                                                node.zone(),
                                                node.state(),
                                                chips(node.id(), groups)))
                        .toList();
        if (!cards.equals(drawn)) {
            drawn = cards;
            draw();
        }
    }

    private static List<Chip> chips(String node, List<BrokerGroup> groups) {
        return groups.stream()
                .flatMap(
                        group ->
                                group.replicas().stream()
                                        .filter(replica -> replica.node().equals(node))
                                        .map(replica -> new Chip(group.name(), replica.state())))
                .toList();
    }

    private void draw() {
        removeAll();
        Map<String, Div> zones = new LinkedHashMap<>();
        for (Card card : drawn) {
            zones.computeIfAbsent(card.zone(), this::zone).add(node(card));
        }
        zones.values().forEach(this::add);
    }

    private Div zone(String name) {
        Span label = new Span(name.isEmpty() ? "–" : name);
        label.addClassName("label");
        Div zone = new Div(label);
        zone.addClassName("zone");
        return zone;
    }

    private Div node(Card card) {
        Div node = new Div(new Span(card.node()));
        node.addClassNames("machine", "is-" + card.state());
        node.setTitle(getTranslation("node." + card.state()));
        for (Chip chip : card.chips()) {
            Span span = new Span(chip.group() + " " + getTranslation("replica." + chip.state()));
            span.addClassNames("chip", "is-" + chip.state());
            span.setId("chip-" + chip.group() + "-" + card.node());
            node.add(span);
        }
        return node;
    }
}
