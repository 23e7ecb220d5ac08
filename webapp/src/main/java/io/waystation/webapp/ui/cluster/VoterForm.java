package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.cluster.Node;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.VoterChange;
import io.waystation.management.cluster.Voters;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * A dialog that previews and then adds or removes controller voters.
 *
 * @param listsVoters true to let the user choose among the current voters, false to choose among
 *     the nodes that are not voters
 */
record VoterForm(
        String action,
        boolean listsVoters,
        BiFunction<Voters, List<String>, VoterChange> preview,
        BiConsumer<Voters, List<String>> work) {

    static final VoterForm ADD = new VoterForm("add-voter", false, Voters::previewAdd, Voters::add);

    static final VoterForm REMOVE =
            new VoterForm("remove-voter", true, Voters::previewRemove, Voters::remove);

    /** Returns the ids of the nodes among which the user can choose. */
    List<String> candidates(List<Node> nodes) {
        return nodes.stream()
                .filter(node -> node.voter() == listsVoters)
                .filter(node -> listsVoters || node.state() == Node.State.UP)
                .map(Node::id)
                .toList();
    }

    void open(ConsoleView view) {
        Operator operator = view.operator();
        CheckboxGroup<String> nodes = new CheckboxGroup<>();
        nodes.setId("voters");
        nodes.setItems(candidates(operator.feature(Nodes.class).list()));
        Paragraph previewText = new Paragraph(view.getTranslation("voters.choose"));
        previewText.setId("preview");
        previewText.addClassName("narrow");
        nodes.addValueChangeListener(event ->
                view.attempt(() ->
                        previewText.setText(
                                text(
                                        view,
                                        preview.apply(
                                                operator.feature(Voters.class),
                                                List.copyOf(event.getValue()))))));
        new Form(view, view.getTranslation("button." + action))
                .with(nodes, previewText)
                .require(nodes)
                .open(
                        "button." + action,
                        () -> {
                            List<String> selected = List.copyOf(nodes.getValue());
                            view.inBackground(
                                    () -> work.accept(operator.feature(Voters.class), selected),
                                    view.getTranslation("voters.changed"));
                        });
    }

    private static String text(ConsoleView view, VoterChange change) {
        return change.obstacle().isEmpty()
                ? view.getTranslation(
                        "voters.then", String.join(", ", change.voters()), change.mayFail())
                : ErrorMessages.translate(change.obstacle());
    }
}
