package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.HasValue;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.OrderedList;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.lifecycle.topology.TopologyPlan;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A form that previews a change whenever a field changes, and applies it in the background. Callers
 * must hold the session lock.
 */
public final class PlanForm {
    private final ConsoleView view;
    private final String action;
    private final Form form;
    private final List<Component> content;
    private final Div preview = new Div();

    /**
     * The preview of a change.
     *
     * @param steps what the change does, in the user's language
     * @param obstacles the server's reasons to reject it; empty if it is possible
     */
    public record Plan(List<String> steps, List<Text> obstacles) {
        /** Translates the steps of a topology change. */
        public static Plan of(ConsoleView view, TopologyPlan plan) {
            return new Plan(
                    plan.steps().stream()
                            .map(step ->
                                    view.getTranslation(
                                            "topology.step." + step.kind(),
                                            step.arguments().stream()
                                                    .map(ErrorMessages::translate)
                                                    .toArray()))
                            .toList(),
                    plan.obstacles());
        }
    }

    /**
     * A change, bound to a snapshot of the form's values.
     *
     * @param apply runs without the session lock, so it must not read the fields
     */
    public record Request<R>(Supplier<Plan> preview, Supplier<R> apply) {}

    /**
     * Creates the form.
     *
     * @param action the id of the button that opens it, whose text is also the form's title
     */
    public PlanForm(ConsoleView view, String action, Component... content) {
        this.view = view;
        this.action = action;
        this.content = List.of(content);
        preview.setId("preview");
        form =
                new Form(view, view.getTranslation("button." + action))
                        .wide()
                        .with(content)
                        .with(preview);
    }

    /** Marks the change as irreversible; see {@link Form#destructive}. */
    public PlanForm destructive() {
        form.destructive();
        return this;
    }

    /** Returns the underlying form, to add checks to it. */
    public Form form() {
        return form;
    }

    /**
     * Opens the form.
     *
     * @param done receives the result of a successful change, with the session locked
     */
    public <R> void open(Supplier<Request<R>> request, Consumer<R> done) {
        content.stream()
                .flatMap(PlanForm::fields)
                .forEach(field -> field.addValueChangeListener(_ -> show(request.get())));
        show(request.get());
        form.open("button." + action, () -> submit(request.get(), done));
    }

    private static Stream<HasValue<?, ?>> fields(Component component) {
        return component instanceof HasValue<?, ?> field
                ? Stream.of(field)
                : component.getChildren().flatMap(PlanForm::fields);
    }

    private <R> void submit(Request<R> request, Consumer<R> done) {
        List<Text> obstacles = request.preview().get().obstacles();
        if (!obstacles.isEmpty()) {
            // The form shows them as its error, so the preview must not repeat them.
            preview.remove(
                    preview.getChildren().filter(line -> line.hasClassName("problem")).toList());
            throw new ManagementException(Reason.INVALID, Text.join("\n", obstacles));
        }
        CompletableFuture<R> result = new CompletableFuture<>();
        view.inBackground(
                () -> result.complete(request.apply().get()),
                () -> {
                    done.accept(result.resultNow());
                    view.refresh();
                });
    }

    private void show(Request<?> request) {
        preview.removeAll();
        try {
            Plan plan = request.preview().get();
            if (!plan.steps().isEmpty()) {
                OrderedList steps = new OrderedList();
                plan.steps().forEach(step -> steps.add(new ListItem(step)));
                preview.add(steps);
            } else if (plan.obstacles().isEmpty()) {
                preview.add(new Paragraph(view.getTranslation("topology.nothing")));
            }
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
