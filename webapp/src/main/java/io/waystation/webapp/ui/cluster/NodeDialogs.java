package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.cluster.Node;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.service.Operator;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.RestartScreen;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The dialogs that drain, undrain and restart a node, and that rebalance the masters. */
record NodeDialogs(ConsoleView view) {
    /** Builds the preview text of a confirmation dialog. */
    private static Div preview(String first, Stream<String> more) {
        Div preview = new Div();
        preview.setId("preview");
        preview.addClassName("narrow");
        Stream.concat(Stream.of(first), more).map(Paragraph::new).forEach(preview::add);
        return preview;
    }

    void drain(Node node) {
        List<HandOver> planned = view.operator().feature(Nodes.class).previewDrain(node.id());
        Stream<String> effects =
                planned.isEmpty()
                        ? Stream.of(view.getTranslation("nodes.drainNothing"))
                        : planned.stream().map(this::preview);
        Operator operator = view.operator();
        new Form(view, view.getTranslation("nodes.drain", node.id()))
                .with(preview(view.getTranslation("nodes.drainHelp", node.id()), effects))
                .open(
                        "button.drain",
                        () ->
                                view.inBackground(
                                        () ->
                                                requireAllHandedOver(
                                                        operator.feature(Nodes.class)
                                                                .drain(node.id())),
                                        view.getTranslation("nodes.drained", node.id())));
    }

    private String preview(HandOver handOver) {
        return handOver.isPossible()
                ? view.getTranslation(
                        "nodes.drainHandsOver", handOver.group(), handOver.from(), handOver.to())
                : ErrorMessages.translate(handOver.obstacle());
    }

    /** Throws an exception for the first group whose handover did not complete. */
    private static void requireAllHandedOver(List<HandOver> done) {
        done.stream()
                .filter(each -> !each.isPossible())
                .findFirst()
                .ifPresent(failed -> {
                    throw new ManagementException(
                            Reason.FAILED, Text.concat(failed.group(), ": ", failed.obstacle()));
                });
    }

    void balance() {
        List<HandOver> planned = view.operator().feature(Nodes.class).previewBalance();
        if (planned.isEmpty()) {
            view.showInfo(view.getTranslation("nodes.balanced"));
            return;
        }
        Operator operator = view.operator();
        new Form(view, view.getTranslation("button.balance"))
                .with(
                        preview(
                                view.getTranslation("nodes.balanceHelp"),
                                planned.stream().map(this::preview)))
                .open(
                        "button.balance",
                        () ->
                                view.inBackground(
                                        () -> {
                                            List<HandOver> done = new ArrayList<>();
                                            operator.feature(Nodes.class).balance(done::add);
                                            requireAllHandedOver(done);
                                        },
                                        view.getTranslation("nodes.balanced")));
    }

    void undrain(Node node) {
        Paragraph preview = new Paragraph(view.getTranslation("nodes.undrainHelp", node.id()));
        preview.setId("preview");
        preview.addClassName("narrow");
        new Form(view, view.getTranslation("nodes.undrain", node.id()))
                .with(preview)
                .open(
                        "button.undrain",
                        () -> {
                            view.operator().feature(Nodes.class).undrain(node.id());
                            view.showInfo(view.getTranslation("nodes.undrained", node.id()));
                        });
    }

    void restart(Node node) {
        Checkbox now = new Checkbox(view.getTranslation("nodes.restartNow"));
        now.setId("now");
        new Form(view, view.getTranslation("nodes.restart", node.id()))
                .with(
                        preview(view.getTranslation("nodes.restartHelp", node.id()), effects(node)),
                        now)
                .destructive()
                .open("button.restart", () -> beginRestart(node, now.getValue()));
    }

    /**
     * Describes a restart's effect on each group. If the preview fails, returns a warning instead,
     * so that the node can still be restarted.
     */
    private Stream<String> effects(Node node) {
        try {
            return view.operator().feature(Nodes.class).previewRestart(node.id()).stream()
                    .map(effect ->
                            view.getTranslation(
                                    "restart." + effect.outcome(),
                                    effect.group(),
                                    node.id(),
                                    effect.next()));
        } catch (ManagementException e) {
            if (e.reason() != Reason.FAILED) {
                throw e;
            }
            return Stream.of(view.getTranslation("restart.unknown", ErrorMessages.text(view, e)));
        }
    }

    private void beginRestart(Node node, boolean now) {
        if (node.id().equals(CurrentUser.management().nodeId())) {
            RestartScreen.restartNode(view, "nodes", now);
        } else {
            view.operator().feature(Nodes.class).restart(node.id(), now);
            view.showInfo(view.getTranslation("nodes.restarts", node.id()));
        }
    }
}
