package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.ManagementException;
import io.waystation.management.messaging.summary.Summaries;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.Ticker;

import java.util.List;
import java.util.Optional;

/**
 * Warns that a page of topics, consumer groups or messages omits broker groups without a master.
 */
final class PartialFiguresNotice extends Paragraph {

    private static final long serialVersionUID = 1;

    private final ConsoleView view;

    PartialFiguresNotice(ConsoleView view) {
        this.view = view;
        setId("partial-figures");
        addClassName("problem");
        setVisible(false);
        // The first tick comes too late for the first data.
        addAttachListener(_ -> {
            Operator operator = CurrentUser.operatorOrNull();
            if (operator != null) {
                read(operator).ifPresent(this::show);
            }
        });
        Ticker.whileAttached(
                this,
                (ui, operator) ->
                        read(operator)
                                .ifPresent(groups ->
                                        ui.accessLater(() -> show(groups), () -> {}).run()));
    }

    private static Optional<List<String>> read(Operator operator) {
        try {
            return Optional.of(operator.feature(Summaries.class).unknownBrokerGroups());
        } catch (ManagementException pageShowsIt) {
            return Optional.empty();
        }
    }

    private void show(List<String> groups) {
        setText(getTranslation("liveness.partial", String.join(", ", groups)));
        setVisible(!groups.isEmpty());
        view.setUnknown(ConsoleView.Unknown.BROKER_GROUP, !groups.isEmpty());
    }
}
