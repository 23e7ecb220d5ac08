package io.waystation.webapp.ui.lifecycle.resilience;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.UnorderedList;
import com.vaadin.flow.component.radiobutton.RadioButtonGroup;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.Polling;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.Operations;
import io.waystation.management.lifecycle.resilience.RepairPlan;
import io.waystation.management.lifecycle.resilience.Resilience;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** A dialog that previews and applies fixes for the findings of the resilience check. */
public final class RepairForm {
    /** How long the dialog waits for the result; the repair continues after that. */
    private static final long WAIT_NS_MAX = TimeUnit.HOURS.toNanos(1);

    private final ConsoleView view;
    private final Resilience resilience;
    private final Operations operations;
    private final String buttonKey;
    private final AtomicBoolean isRunning;
    private final RadioButtonGroup<String> choice = new RadioButtonGroup<>();
    private final Div preview = new Div();

    RepairForm(ConsoleView view) {
        this(view, "button.repair-cluster", new AtomicBoolean());
    }

    /**
     * Creates the dialog for a view that shows the repair's progress.
     *
     * @param buttonKey the text of the title and the submit button
     * @param isRunning is set while the repair runs in the background
     */
    public RepairForm(ConsoleView view, String buttonKey, AtomicBoolean isRunning) {
        this.view = view;
        this.buttonKey = buttonKey;
        this.isRunning = isRunning;
        this.resilience = view.operator().feature(Resilience.class);
        this.operations = view.operator().feature(Operations.class);
    }

    public void open() {
        choice.setId("below-min-zones");
        choice.setLabel(view.getTranslation("resilience.choice"));
        choice.setItems("degrade", "refuse");
        choice.setItemLabelGenerator(each -> view.getTranslation("resilience.choice." + each));
        choice.addThemeName("vertical");
        choice.addValueChangeListener(_ -> view.attempt(this::showPlan));
        preview.setId("preview");
        showPlan();
        new Form(view, view.getTranslation(buttonKey))
                .wide()
                .with(choice, preview)
                .open(buttonKey, this::submit);
    }

    private RepairPlan showPlan() {
        RepairPlan plan = resilience.previewRepair(choice.getOptionalValue().orElse(""));
        choice.setVisible(plan.twoZones());
        UnorderedList steps = new UnorderedList();
        for (RepairPlan.Step step : plan.steps()) {
            String key = step.group().isEmpty() ? "resilience.step.voters" : "resilience.step";
            steps.add(
                    new ListItem(
                            view.getTranslation(
                                    key,
                                    step.group(),
                                    step.setting(),
                                    step.before(),
                                    step.after())));
        }
        ReportView outcome = new ReportView();
        outcome.setOpened(true);
        outcome.show(plan.outcome());
        preview.removeAll();
        preview.add(
                new Paragraph(
                        view.getTranslation(
                                plan.steps().isEmpty() ? "resilience.nothing" : "resilience.help")),
                steps,
                new Paragraph(view.getTranslation("resilience.outcome")),
                outcome);
        return plan;
    }

    private void submit() {
        Text obstacle = showPlan().obstacle();
        if (!obstacle.isEmpty()) {
            throw new ManagementException(Reason.INVALID, obstacle);
        }
        String chosen = choice.getOptionalValue().orElse("");
        String incomplete = view.getTranslation("resilience.incomplete");
        isRunning.set(true);
        // A repair can take an hour, so the dialog makes way for the page, which shows its
        // progress.
        view.inBackground(
                () -> {
                    try {
                        repair(chosen, incomplete);
                    } finally {
                        isRunning.set(false);
                    }
                },
                () -> {
                    view.showInfo(view.getTranslation("resilience.done"));
                    view.refresh();
                },
                ConsoleView::showError);
    }

    private void repair(String chosen, String incomplete) {
        RepairPlan plan = resilience.repair(chosen);
        if (plan.steps().isEmpty()) {
            return;
        }
        Operation repair =
                Polling.until(
                        () -> operations.get(plan.operation()), Operation::hasEnded, WAIT_NS_MAX);
        if (repair.state() != Operation.State.DONE) {
            throw new ManagementException(
                    Reason.FAILED, repair.hasEnded() ? repair.step() : Text.plain(incomplete));
        }
    }
}
