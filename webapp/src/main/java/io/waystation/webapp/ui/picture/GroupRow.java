package io.waystation.webapp.ui.picture;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.dom.Element;

import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.picture.Canvas.Area;
import io.waystation.webapp.ui.picture.Diagram.Site;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Draws one broker group at one site: its replicas, and below them the arrows from its master.
 *
 * @param texts the component whose language is used
 * @param centres the grid line through the middle of each node
 */
record GroupRow(
        Component texts,
        Canvas canvas,
        Site site,
        Map<String, Integer> centres,
        String name,
        int row) {

    void draw() {
        site.group(name).ifPresentOrElse(this::drawReplicas, this::drawMasters);
    }

    private void drawMasters() {
        site.machines().stream()
                .filter(machine -> machine.mastered().contains(name))
                .forEach(machine ->
                        drawChip(
                                machine.name(),
                                Status.INFO,
                                texts.getTranslation("replica.MASTER"),
                                ""));
    }

    private void drawReplicas(BrokerGroup group) {
        List<Replica> replicas =
                group.replicas().stream().filter(each -> centres.containsKey(each.node())).toList();
        Optional<Replica> master = Diagram.master(group).filter(replicas::contains);
        for (Replica replica : replicas) {
            String role = texts.getTranslation("replica." + replica.state());
            if (master.isEmpty() && replica.state() == Replica.State.SLAVE) {
                drawChip(
                        replica.node(),
                        Status.WARNING,
                        role,
                        texts.getTranslation("picture.noMaster"));
            } else if (replica.state() == Replica.State.MASTER) {
                drawChip(
                        replica.node(),
                        Status.INFO,
                        texts.getTranslation(
                                "picture.master", group.inSyncCount(), group.members().size()),
                        "");
            } else {
                drawChip(replica.node(), Status.of(replica), role, "");
            }
        }
        master.ifPresent(source -> {
            drawArrows(source, replicas, -1);
            drawArrows(source, replicas, 1);
        });
    }

    private void drawChip(String node, Status status, String role, String note) {
        String key = key("replica", node);
        Element box =
                canvas.box(
                        key, "replica", new Area(row, centre(node) - 1, row + 1, centre(node) + 1));
        Element chip = canvas.text(box, "role of " + key, "status " + status.className(), role);
        if (site.isLocal()) {
            chip.setAttribute("id", "chip-" + name + "-" + node);
        }
        if (!note.isEmpty()) {
            canvas.text(box, "note of " + key, "label", note);
        }
    }

    /**
     * Draws the arrows to one side of the master. A longer arrow passes below the shorter ones, so
     * that none cross.
     *
     * @param side -1 for left, 1 for right
     */
    private void drawArrows(Replica master, List<Replica> replicas, int side) {
        int from = centre(master.node());
        List<Replica> targets =
                replicas.stream()
                        .filter(replica -> Integer.signum(centre(replica.node()) - from) == side)
                        .sorted(Comparator.comparingInt(replica -> side * centre(replica.node())))
                        .toList();
        for (int lane = 0; lane < targets.size(); lane++) {
            Replica target = targets.get(lane);
            int to = centre(target.node());
            String key = key("arrow", target.node());
            Element arrow =
                    canvas.box(
                            key,
                            "arrow "
                                    + Diagram.flowTo(target).className()
                                    + (side < 0 ? " to-left" : " to-right")
                                    + (isReceiving(target) ? "" : " broken"),
                            new Area(row + 1, Math.min(from, to), row + 2, Math.max(from, to)));
            arrow.getStyle().set("--lane", Integer.toString(lane));
            arrow.getStyle().set("--inset", Integer.toString(targets.size() - lane));
            arrow.setAttribute("id", "arrow-" + name + "-" + target.node());
            arrow.setAttribute("title", name + ": " + master.node() + " → " + target.node());
            canvas.text(arrow, "lag of " + key, "lag", lag(target));
        }
    }

    private static boolean isReceiving(Replica replica) {
        return replica.state() == Replica.State.SLAVE || replica.state() == Replica.State.LEARNER;
    }

    private String lag(Replica replica) {
        if (replica.lagBytes() < 0) {
            return texts.getTranslation("picture.lagUnknown");
        }
        return texts.getTranslation(
                replica.inSync() ? "picture.lag" : "picture.outOfSync",
                Formats.bytes(replica.lagBytes()));
    }

    private int centre(String node) {
        return Objects.requireNonNull(centres.get(node));
    }

    private String key(String kind, String node) {
        return String.join(" ", kind, site.name(), name, node);
    }
}
