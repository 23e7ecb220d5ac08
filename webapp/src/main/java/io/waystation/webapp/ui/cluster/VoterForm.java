package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.cluster.Node;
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
 * Lets some nodes more vote in the controller, or takes their vote, after a preview.
 *
 * @param isOfVoters whether it is about nodes that vote
 */
record VoterForm(
        String action,
        boolean isOfVoters,
        BiFunction<Voters, List<String>, VoterChange> preview,
        BiConsumer<Voters, List<String>> work) {

    static final VoterForm ADD = new VoterForm("add-voter", false, Voters::previewAdd, Voters::add);

    static final VoterForm REMOVE =
            new VoterForm("remove-voter", true, Voters::previewRemove, Voters::remove);

    void open(ConsoleView view) {
        Operator operator = view.operator();
        CheckboxGroup<String> nodes = new CheckboxGroup<>();
        nodes.setId("voters");
        nodes.setItems(
                operator.nodes().list().stream()
                        .filter(node -> node.voter() == isOfVoters)
                        .map(Node::id)
                        .toList());
        Paragraph told = new Paragraph(view.getTranslation("voters.choose"));
        told.setId("preview");
        told.addClassName("narrow");
        nodes.addValueChangeListener(
                event ->
                        view.attempt(
                                () ->
                                        told.setText(
                                                text(
                                                        view,
                                                        preview.apply(
                                                                operator.voters(),
                                                                List.copyOf(event.getValue()))))));
        new Form(view, view.getTranslation("button." + action))
                .with(nodes, told)
                .open(
                        "button." + action,
                        () -> {
                            List<String> chosen = List.copyOf(nodes.getValue());
                            view.inBackground(
                                    () -> work.accept(operator.voters(), chosen),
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
