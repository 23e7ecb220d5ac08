package io.waystation.webapp.ui.lifecycle.resilience;

import com.vaadin.flow.component.combobox.MultiSelectComboBox;

import io.waystation.management.lifecycle.topology.ClusterSpread;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.PlanForm;

import java.util.Set;

/** A dialog that spreads the selected topics over three broker groups. */
record SpreadForm(ConsoleView view) {
    void open() {
        ClusterSpread spread = view.operator().feature(ClusterSpread.class);
        MultiSelectComboBox<String> field =
                new MultiSelectComboBox<>(view.getTranslation("topology.topics"));
        field.setId("topics");
        field.setItems(spread.candidates());
        field.setHelperText(view.getTranslation("topology.topicsHelp"));
        new PlanForm(view, "spread-cluster", field)
                .open(
                        () -> {
                            Set<String> topics = Set.copyOf(field.getValue());
                            return new PlanForm.Request<>(
                                    () -> PlanForm.Plan.of(view, spread.preview(topics)),
                                    () -> spread.spread(topics));
                        },
                        _ -> view.showInfo(view.getTranslation("topology.done.spread-cluster")));
    }
}
