package io.waystation.webapp.ui.site;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.site.Sites;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.Status;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A diagram of both sites with their zones and nodes, and each broker group's replication direction
 * and lag.
 */
final class SitesPicture extends Div {
    private static final long serialVersionUID = 1;
    private static final String WITNESS = "witness";

    SitesPicture() {
        setId("sites-picture");
        setWidthFull();
    }

    void show(List<Sites.SiteNode> nodes, List<Sites.Link> links) {
        removeAll();
        List<String> sites =
                nodes.stream()
                        .map(Sites.SiteNode::site)
                        .filter(site -> !site.equals(WITNESS))
                        .distinct()
                        .toList();
        setVisible(!sites.isEmpty());
        if (sites.isEmpty()) {
            return;
        }
        Panel between = new Panel(getTranslation("sites.links"));
        between.getStyle().set("text-align", "center");
        for (Sites.Link link : links) {
            String arrow = link.primary().equals(sites.getFirst()) ? "━━ %s ━━▶" : "◀━━ %s ━━";
            between.add(
                    new Div(LinkLabels.status(link).badge(arrow.formatted(link.group()))),
                    new Paragraph(LinkLabels.lag(link)));
        }
        nodes.stream()
                .filter(node -> node.site().equals(WITNESS))
                .forEach(
                        node -> between.add(new H3(getTranslation("pairing.witness")), node(node)));
        add(Panel.row(site(sites.getFirst(), nodes), between, site(sites.getLast(), nodes)));
    }

    private Panel site(String name, List<Sites.SiteNode> nodes) {
        Panel site = new Panel(getTranslation("sites.site", name));
        nodes.stream()
                .filter(node -> node.site().equals(name))
                .collect(
                        Collectors.groupingBy(
                                Sites.SiteNode::zone, TreeMap::new, Collectors.toList()))
                .forEach(
                        (zone, members) -> {
                            site.add(
                                    new Div(
                                            getTranslation(
                                                    "sites.zone", zone.isEmpty() ? "?" : zone)));
                            members.forEach(node -> site.add(node(node)));
                        });
        return site;
    }

    private Paragraph node(Sites.SiteNode node) {
        Paragraph line =
                new Paragraph(
                        (node.reachable() ? Status.OK : Status.ERROR)
                                .badge(node.node().isEmpty() ? node.address() : node.node()));
        if (!node.reachable()) {
            line.add(" " + getTranslation("sites.unreachable"));
        } else if (!node.masterOf().isEmpty()) {
            line.add(" " + getTranslation("sites.masterOf", String.join(", ", node.masterOf())));
        }
        return line;
    }
}
