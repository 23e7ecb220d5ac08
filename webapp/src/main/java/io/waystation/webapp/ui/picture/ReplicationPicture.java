package io.waystation.webapp.ui.picture;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.dom.Element;

import io.waystation.management.cluster.Node;
import io.waystation.management.recovery.site.Sites;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.picture.Canvas.Area;
import io.waystation.webapp.ui.picture.Diagram.Machine;
import io.waystation.webapp.ui.picture.Diagram.Site;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Draws nodes as columns within their zones and sites, and broker groups as rows. Arrows lead from
 * each master to its replicas, and from the primary site to the mirror. Callers must hold the
 * session lock.
 */
public final class ReplicationPicture extends Div {
    private static final long serialVersionUID = 1;

    private static final int SITE_ROW = 1;
    private static final int ZONE_ROW = 2;
    private static final int NODE_ROW = 3;
    private static final int FIRST_GROUP_ROW = 4;

    private static final String GUTTER = ".375rem";

    private final transient Canvas canvas = new Canvas(getElement());

    public ReplicationPicture(String id) {
        setId(id);
        addClassName("picture");
    }

    public void show(Diagram diagram) {
        List<Site> sites = diagram.sites();
        setVisible(!sites.isEmpty());
        int labelsEnd = canvas.addColumn("max-content");
        List<String> groups = diagram.groups();
        for (String group : groups) {
            int row = row(diagram, group);
            Element label =
                    canvas.box("group " + group, "group", new Area(row, 1, row + 1, labelsEnd));
            canvas.name(label, "group name " + group, group, Links.brokerGroup(group));
        }
        for (int i = 0; i < sites.size(); i++) {
            if (i == 1) {
                drawLinks(diagram);
            }
            drawSite(diagram, sites.get(i));
        }
        // These empty boxes give their height to the rows that hold only parts of frames.
        int bottom = bottom(diagram);
        canvas.box("zone heading", "zone-heading", new Area(ZONE_ROW, 1, NODE_ROW, 2));
        canvas.box("zone padding", "padding", new Area(bottom, 1, bottom + 1, 2));
        if (sites.size() > 1) {
            canvas.box("site padding", "padding", new Area(bottom + 1, 1, bottom + 2, 2));
        }
        canvas.finish();
    }

    /** Returns the row of a group's replicas. The next row holds its arrows. */
    private static int row(Diagram diagram, String group) {
        return FIRST_GROUP_ROW + 2 * diagram.groups().indexOf(group);
    }

    private static int bottom(Diagram diagram) {
        return FIRST_GROUP_ROW + 2 * diagram.groups().size();
    }

    private void drawSite(Diagram diagram, Site site) {
        int left = canvas.rightEdge();
        Map<String, Integer> centres = new HashMap<>();
        canvas.addColumn(site.name().isEmpty() ? "0" : GUTTER);
        Map<String, List<Machine>> zones =
                site.machines().stream()
                        .collect(
                                Collectors.groupingBy(
                                        Machine::zone, LinkedHashMap::new, Collectors.toList()));
        zones.forEach((zone, machines) -> {
            int zoneLeft = canvas.rightEdge();
            canvas.addColumn(GUTTER);
            for (Machine machine : machines) {
                centres.put(machine.name(), drawMachine(site, machine, bottom(diagram)));
                canvas.addColumn(GUTTER);
            }
            String key = "zone " + site.name() + " " + zone;
            Element box =
                    canvas.box(
                            key,
                            "zone",
                            new Area(ZONE_ROW, zoneLeft, bottom(diagram) + 1, canvas.rightEdge()));
            canvas.text(
                    box,
                    "name of " + key,
                    "label",
                    getTranslation("picture.zone", zone.isEmpty() ? "?" : zone));
            canvas.addColumn(GUTTER);
        });
        if (!site.name().isEmpty()) {
            drawFrame(diagram, site, left);
        }
        for (String group : diagram.groups()) {
            new GroupRow(this, canvas, site, centres, group, row(diagram, group)).draw();
        }
    }

    /** Draws a node as two columns, and returns the line between them, on which its arrows end. */
    private int drawMachine(Site site, Machine machine, int bottom) {
        String half =
                site.groups().isEmpty() ? "minmax(2.5rem, 8.5rem)" : "minmax(4.5rem, 11.25rem)";
        int centre = canvas.addColumn(half);
        canvas.addColumn(half);
        String key = "node " + site.name() + " " + machine.name();
        canvas.box(
                key,
                "machine " + Status.of(machine.state()).className(),
                new Area(NODE_ROW, centre - 1, bottom, centre + 1));
        Element heading =
                canvas.box(
                        "heading of " + key,
                        "machine-heading",
                        new Area(NODE_ROW, centre - 1, NODE_ROW + 1, centre + 1));
        canvas.name(
                heading,
                "name of " + key,
                machine.name(),
                site.isLocal() ? Links.node(machine.name()) : "");
        canvas.text(heading, "state of " + key, "label", state(machine));
        return centre;
    }

    private String state(Machine machine) {
        String state = getTranslation("node." + machine.state());
        return machine.drained() ? getTranslation("node.drained", state) : state;
    }

    private void drawFrame(Diagram diagram, Site site, int left) {
        String key = "site " + site.name();
        canvas.box(key, "site", new Area(SITE_ROW, left, bottom(diagram) + 2, canvas.rightEdge()));
        Element heading =
                canvas.box(
                        "heading of " + key,
                        "site-heading",
                        new Area(SITE_ROW, left, ZONE_ROW, canvas.rightEdge()));
        canvas.name(
                heading,
                "name of " + key,
                getTranslation(site.isLocal() ? "picture.localSite" : "picture.site", site.name()),
                "");
        List<String> primaryOf = diagram.primaryOf(site);
        String role;
        if (primaryOf.isEmpty()) {
            boolean isMirror =
                    diagram.links().stream().anyMatch(link -> link.mirror().equals(site.name()));
            role = getTranslation(isMirror ? "picture.mirror" : "picture.noRole");
        } else if (primaryOf.size() == diagram.links().size()) {
            role = getTranslation("picture.primary");
        } else {
            role = getTranslation("picture.primaryOf", String.join(", ", primaryOf));
        }
        Status status =
                !site.isReachable()
                        ? Status.ERROR
                        : primaryOf.isEmpty() ? Status.NEUTRAL : Status.INFO;
        canvas.text(
                        heading,
                        "role of " + key,
                        "status " + status.className(),
                        site.isReachable() ? role : getTranslation("picture.unreachable", role))
                .setAttribute("id", "role-" + site.name());
    }

    /** Draws the column between the sites: the witness, and one arrow for each group. */
    private void drawLinks(Diagram diagram) {
        int right = canvas.addColumn("minmax(11.5rem, 22rem)");
        Element witnesses =
                canvas.box(
                        "witnesses",
                        "witnesses",
                        new Area(SITE_ROW, right - 1, FIRST_GROUP_ROW, right));
        for (Machine witness : diagram.witnesses()) {
            String name = getTranslation("picture.witness", witness.name());
            canvas.text(
                    witnesses,
                    "witness " + witness.name(),
                    "status " + Status.of(witness.state()).className(),
                    witness.state() == Node.State.UP
                            ? name
                            : getTranslation("picture.unreachable", name));
        }
        for (Sites.Link link : diagram.links()) {
            int row = row(diagram, link.group());
            String key = "link " + link.group();
            String direction =
                    link.mirror().isEmpty()
                            ? ""
                            : link.mirror().equals(diagram.sites().getFirst().name())
                                    ? " to-left"
                                    : " to-right";
            String broken =
                    link.state().equals("mirroring") || link.state().equals("seeding")
                            ? ""
                            : " broken";
            Element arrow =
                    canvas.box(
                            key,
                            "site-link " + Status.of(link).className() + direction + broken,
                            new Area(row, right - 1, row + 2, right));
            arrow.setAttribute("id", "link-" + link.group());
            arrow.setAttribute(
                    "title",
                    link.group()
                            + ": "
                            + Formats.orNone(link.primary())
                            + " → "
                            + Formats.orNone(link.mirror()));
            canvas.text(
                    arrow,
                    "state of " + key,
                    "state",
                    getTranslation("sites.state." + link.state()));
            canvas.text(arrow, "lag of " + key, "label", lag(link));
        }
    }

    /** Returns the mirror's lag, or the progress of its seeding. */
    private String lag(Sites.Link link) {
        if (link.state().equals("seeding") && link.seedingTotalBytes() > 0) {
            return getTranslation(
                    "sites.seedingValue",
                    Formats.bytes(link.seedingReusedBytes()),
                    Formats.bytes(link.seedingTransferredBytes()),
                    Formats.bytes(link.seedingTotalBytes()));
        }
        if (link.lagBytes() < 0) {
            return getTranslation("sites.lagUnknown");
        }
        return getTranslation(
                link.state().equals("disconnected") ? "sites.lastLag" : "sites.lagValue",
                Formats.number(link.lagMessages()),
                Formats.unbroken(Formats.bytes(link.lagBytes())),
                Formats.decimal(link.lagSeconds()));
    }
}
