package io.waystation.webapp.ui.topology;

import com.vaadin.flow.component.AbstractField;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.OrderedList;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.ManagementException;
import io.waystation.management.topology.TopologyPlan;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;

import java.util.List;
import java.util.function.Supplier;

/**
 * A form that previews a topology change whenever a field changes, and applies it in the
 * background.
 */
final class PlanDialog {
    private final ConsoleView view;
    private final String action;
    private final Form form;
    private final List<AbstractField<?, ?>> fields;
    private final Div preview = new Div();

    /**
     * The preview and apply operations of a topology change, bound to a snapshot of the form's
     * values.
     */
    record Request(Supplier<TopologyPlan> preview, Runnable apply) {}

    PlanDialog(ConsoleView view, String action, AbstractField<?, ?>... fields) {
        this.view = view;
        this.action = action;
        this.fields = List.of(fields);
        preview.setId("preview");
        form =
                new Form(view, view.getTranslation("button." + action))
                        .wide()
                        .with(fields)
                        .with(preview);
    }

    void open(Supplier<Request> request) {
        fields.forEach(field -> field.addValueChangeListener(_ -> show(request.get())));
        show(request.get());
        form.open(
                "button." + action,
                () -> {
                    Request chosen = request.get();
                    // checked() throws if the plan is rejected, which keeps the dialog open.
                    TopologyPlan unused = chosen.preview().get().checked();
                    view.inBackground(
                            chosen.apply(), view.getTranslation("topology.done." + action));
                });
    }

    private void show(Request request) {
        preview.removeAll();
        try {
            TopologyPlan plan = request.preview().get();
            OrderedList steps = new OrderedList();
            for (TopologyPlan.Step step : plan.steps()) {
                steps.add(
                        new ListItem(
                                view.getTranslation(
                                        "topology.step." + step.kind(),
                                        step.arguments().toArray())));
            }
            preview.add(
                    plan.steps().isEmpty()
                            ? new Paragraph(view.getTranslation("topology.nothing"))
                            : steps);
            plan.obstacles().stream().map(ErrorMessages::translate).forEach(this::showProblem);
        } catch (ManagementException e) {
            showProblem(ErrorMessages.text(view, e));
        }
    }

    private void showProblem(String text) {
        Paragraph problem = new Paragraph(text);
        problem.addClassName("problem");
        preview.add(problem);
    }
}
